/** The end of a message whose writer does not know how its reader calls the program. A clone has no command `votelab`. */
export const RUN_DOCTOR = 'Run: votelab doctor (in a clone: npm run doctor)'
