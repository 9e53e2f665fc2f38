/** The largest picture that is accepted where MAX_PICTURE_BYTES is not set: 32 MiB. */
export const DEFAULT_MAX_PICTURE_BYTES = 33_554_432
/** Deadline of a call that reads a picture, milliseconds. A call that brings one gets UPLOAD_TIMEOUT_MS more. */
export const TRANSFER_MS = 400_000
/** The chunks of a download, unless its caller asks for larger ones. */
export const CHUNK_BYTES = 64 * 1024
/** The chunks between our own nodes. Several of them wait in memory for a client that does not read. */
export const LARGE_CHUNK_BYTES = 256 * 1024
/**
 * The HTTP/2 flow-control window of a connection for transfers. While it is used up, new calls go first and starve older
 * ones. It takes no memory: each call has its own window of one large chunk.
 */
export const TRANSFER_WINDOW_BYTES = 32 * 1024 * 1024
