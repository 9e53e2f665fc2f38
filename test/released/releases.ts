/** The newest release. Whoever makes the next one changes this, and follows "If you release it" in CONTRIBUTING.md. */
export const NEWEST = 'f1255772'

/** The releases whose nodes may run beside those of this build. The first is that of common/oldest-peer.ts. */
export const PEER_RELEASES = ['17bababd', '4f2515ac', '3d8df1fd', '07139cc8', NEWEST]
