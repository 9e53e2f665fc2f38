/** The newest release. Whoever makes the next one changes this, and follows "If you release it" in CONTRIBUTING.md. */
export const NEWEST = '17bababd'
