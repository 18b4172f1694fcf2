/** For servers behind the API server. It accepts 1 MiB of URL and headers, and may percent-encode each byte when it passes them on. */
export const proxiedHeaderBytesMax = 3 * 1024 * 1024;

/** For clients, as Go's. Node's own 16 KiB are less than some servers' cookies. */
export const responseHeaderBytesMax = 10 * 1024 * 1024;
