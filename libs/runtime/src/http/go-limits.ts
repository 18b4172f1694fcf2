/** Kubernetes' clients and workloads expect Go's HTTP, and Node's defaults are stricter or smaller. Servers and clients take their settings from here. */

/** Of a request's URL and headers. */
export const requestHeaderBytesMax = 1024 * 1024;

/** For servers behind the API server, which may percent-encode each byte when it passes a request on. */
export const proxiedHeaderBytesMax = 3 * requestHeaderBytesMax;

/** Go copies streams in pieces of this size, so clients expect no larger WebSocket message. */
export const streamedBytesMax = 32 * 1024;

/** Go's clients reuse a connection for 90 seconds, and cannot repeat a POST that meets a server's close. */
export const goServerOptions = {
  maxHeaderSize: requestHeaderBytesMax,
  headersTimeout: 32_000,
  keepAliveTimeout: 90_000,
} as const;

/** The lenient parser takes bare line feeds, folded lines, and a length beside chunked encoding. */
export const goClientOptions = { maxHeaderSize: 10 * 1024 * 1024, insecureHTTPParser: true } as const;

/** Node would reset a stream with more than 128 headers, such as a user's groups, and end a session whose client cancels 33 requests a second. */
export const goHttp2Options = {
  maxHeaderListPairs: 16_384,
  streamResetBurst: 2 ** 31,
  streamResetRate: 2 ** 31,
  strictSingleValueFields: false,
} as const;

/** The API server's. Node takes a request's headers in at most nine frames, so the largest need upstream's frame size. */
export const goHttp2Settings = { maxHeaderListSize: requestHeaderBytesMax, maxFrameSize: 256 * 1024 } as const;

/** Node would silently drop HTTP/1 headers past its own count. Their size is still limited. */
export function withAllHeaders<Peer extends object>(serverOrRequest: Peer): Peer {
  return Object.assign(serverOrRequest, { maxHeadersCount: 0 });
}
