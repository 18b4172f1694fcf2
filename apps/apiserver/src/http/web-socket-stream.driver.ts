import type { IncomingHttpHeaders, IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { protobufWatchMediaType } from '@orrery/api';
import { streamedBytesMax } from '@orrery/runtime/http';
import type { WebSocket } from 'ws';
import { type ApiResponse, bodyChunks, jsonMediaType } from './api-response.ts';

const lineFeed = 0x0a;
const goingAway = 1001;
const protocolHeader = 'sec-websocket-protocol';
/** Browsers cannot send an `Authorization` header with a WebSocket: they put the token among the sub-protocols. */
export const tokenProtocolPrefix = 'base64url.bearer.authorization.k8s.io.';
const base64Protocol = 'base64.binary.k8s.io';
/** What a stream of bytes, such as a log, can be sent by. Watches take whatever the client names. */
const byteProtocols = ['binary.k8s.io', base64Protocol];

/** The bearer token that the request for a WebSocket carries as a sub-protocol. */
export function webSocketToken(headers: IncomingHttpHeaders): string | undefined {
  if (headers.upgrade?.toLowerCase() !== 'websocket') return undefined;
  const found = listOf(headers[protocolHeader]).find((protocol) => protocol.startsWith(tokenProtocolPrefix));
  return found && Buffer.from(found.slice(tokenProtocolPrefix.length), 'base64url').toString('utf8');
}

/** Does the client want the answer, which is a stream, over a WebSocket? Upstream serves watches so: browsers cannot do otherwise. */
export function isForWebSocket({ headers }: IncomingMessage, { status, body }: ApiResponse): boolean {
  if (status !== 200 || headers.upgrade?.toLowerCase() !== 'websocket') return false;
  return !(body instanceof Uint8Array) && Symbol.asyncIterator in body;
}

/**
 * Sends each line of a JSON stream as one text message, and each frame of a protobuf watch as a binary one. Other bytes go out as they come, in binary messages or as text in base64, behind an empty
 * message that shows that the connection stands. Resolves at the end of the stream.
 */
export async function serveOverWebSocket(
  response: ApiResponse,
  incoming: IncomingMessage,
  socket: Duplex,
  head: Buffer,
): Promise<void> {
  const isJson = response.contentType === jsonMediaType;
  const isWatch = isJson || response.contentType === protobufWatchMediaType;
  const offered = listOf(incoming.headers[protocolHeader]).filter(
    (protocol) => !protocol.startsWith(tokenProtocolPrefix),
  );
  const protocol = offered.find((name) => isWatch || byteProtocols.includes(name));
  if (protocol === undefined && offered.length > 0) {
    socket.end('HTTP/1.1 403 Forbidden\r\nConnection: close\r\nContent-Length: 0\r\n\r\n');
    return;
  }
  const client = await accept(incoming, protocol, socket, head);
  response.cutOff?.addEventListener('abort', () => client.terminate());
  try {
    if (!isWatch) await send(client, new Uint8Array(0));
    const chunks = bodyChunks(response.body, isWatch ? undefined : streamedBytesMax);
    for await (const message of isJson ? linesOf(chunks) : isWatch ? framesOf(chunks) : chunks) {
      await send(client, isJson ? Buffer.from(message).toString('utf8') : message);
    }
    client.close();
  } catch {
    // The client has left, or does not speak the protocol.
    client.close(goingAway);
  }
}

async function accept(
  incoming: IncomingMessage,
  protocol: string | undefined,
  socket: Duplex,
  head: Buffer,
): Promise<WebSocket> {
  // The handshake agrees on what it finds there.
  if (protocol === undefined) delete incoming.headers[protocolHeader];
  else incoming.headers[protocolHeader] = protocol;
  // Loaded with the first WebSocket: most clusters never see one.
  const { webSocketServer } = await import('./web-socket-server.driver.ts');
  const client = await new Promise<WebSocket>((resolve) =>
    webSocketServer.handleUpgrade(incoming, socket, head, resolve),
  );
  client.on('error', () => client.terminate());
  return client;
}

async function* linesOf(chunks: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
  let rest = Buffer.alloc(0);
  for await (const chunk of chunks) {
    rest = Buffer.concat([rest, chunk]);
    for (let end = rest.indexOf(lineFeed); end >= 0; end = rest.indexOf(lineFeed)) {
      yield rest.subarray(0, end + 1);
      rest = rest.subarray(end + 1);
    }
  }
  if (rest.length > 0) yield rest;
}

/** Without the four bytes of their length: a message has its own. */
async function* framesOf(chunks: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array> {
  let rest = Buffer.alloc(0);
  for await (const chunk of chunks) {
    rest = Buffer.concat([rest, chunk]);
    while (rest.length >= 4 && rest.length >= 4 + rest.readUInt32BE()) {
      const end = 4 + rest.readUInt32BE();
      yield rest.subarray(4, end);
      rest = rest.subarray(end);
    }
  }
}

/** Text in a text message, bytes in a binary one unless the client asked for base64. */
function send(client: WebSocket, content: string | Uint8Array): Promise<void> {
  const asBase64 = typeof content !== 'string' && client.protocol === base64Protocol;
  const message = asBase64 ? Buffer.from(content).toString('base64') : content;
  return new Promise((resolve, reject) => {
    client.send(message, (error) => (error ? reject(error) : resolve()));
  });
}

function listOf(header: string | undefined): string[] {
  return (header ?? '').split(',').flatMap((item) => item.trim() || []);
}
