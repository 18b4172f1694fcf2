import type { ServerHttp2Session, ServerOptions } from 'node:http2';
import type { Socket } from 'node:net';

/** The module, which is loaded only when a server starts. */
export type Http2 = typeof import('node:http2');

/** Calls in progress on one connection. */
const streamsMax = 16_384;
/** What a client may send ahead on one stream, and on the connection. */
const streamWindowBytes = 1024 * 1024;
const connectionWindowBytes = 16 * 1024 * 1024;
const frameBytesMax = 64 * 1024;
const headerBytesMax = 64 * 1024;
/** HTTP/2 counts this much for each header beside its name and value. */
const headerOverheadBytes = 32;
/** A client is pinged this often, and disconnected if it sends nothing until the next ping is due. */
export const pingIntervalMs = 30_000;

const options: ServerOptions = {
  settings: {
    maxConcurrentStreams: streamsMax,
    initialWindowSize: streamWindowBytes,
    maxFrameSize: frameBytesMax,
    maxHeaderListSize: headerBytesMax,
  },
  maxHeaderListPairs: headerBytesMax / headerOverheadBytes,
  // No limit. Node's 10 MB include unsent responses, so a few large ranges would make it reject all other calls.
  maxSessionMemory: 2 ** 32 - 1,
  // Each cancelled call is a reset, and a client may cancel all at once. Node 20 ignores these two.
  streamResetBurst: streamsMax,
  streamResetRate: streamsMax,
};

/** The `errno` of errors from nghttp2, the library behind `node:http2`. */
const nghttp2Error = { protocol: -505, flooded: -904 };

const ignore = (): void => undefined;

/** Serves HTTP/2 on a socket, with the limits of a gRPC server. */
export function openSession(http2: Http2, socket: Socket): ServerHttp2Session {
  const session = http2.performServerHandshake(socket, options);
  // An error has closed this connection, and concerns no other.
  session.on('error', ignore);
  session.setLocalWindowSize(connectionWindowBytes);
  reportClientErrors(http2, session);
  disconnectWhenSilent(session, socket);
  // After a graceful close, Node would wait for the client to close its side.
  socket.once('finish', () => socket.destroy());
  return session;
}

/** Node's GOAWAY would report these errors of a client as INTERNAL_ERROR, and it has no option for that. */
function reportClientErrors({ constants }: Http2, session: ServerHttp2Session): void {
  const codes = new Map<number | undefined, number>([
    [nghttp2Error.protocol, constants.NGHTTP2_PROTOCOL_ERROR],
    [nghttp2Error.flooded, constants.NGHTTP2_ENHANCE_YOUR_CALM],
  ]);
  const destroy = session.destroy.bind(session);
  session.destroy = (error?: NodeJS.ErrnoException, code?: number) => destroy(error, code ?? codes.get(error?.errno));
}

/**
 * Beside dead clients, this closes the connections that Node has stopped reading without an event: those whose client
 * does not read, and those on which nghttp2 has sent a GOAWAY of its own.
 */
function disconnectWhenSilent(session: ServerHttp2Session, socket: Socket): void {
  let bytesRead = 0;
  const timer = setInterval(() => {
    if (socket.bytesRead === bytesRead) socket.destroy();
    else if (!session.destroyed) session.ping(ignore);
    bytesRead = socket.bytesRead;
  }, pingIntervalMs);
  socket.once('close', () => clearInterval(timer));
}
