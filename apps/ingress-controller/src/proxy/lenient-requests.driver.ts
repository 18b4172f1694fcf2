import { randomUUID } from 'node:crypto';
import { type IncomingMessage, METHODS } from 'node:http';
import type { Socket } from 'node:net';
import { headerBytesMax } from './backend-connections.driver.ts';
import { RequestNormalizer } from './request-normalizer.ts';

const options = { methods: new Set(METHODS), carrier: randomUUID(), lineBytesMax: headerBytesMax };

/** Has `serve` give the connection to an HTTP/1 server, which then reads it through a `RequestNormalizer`. */
export function serveNormalized(socket: Socket, serve: () => void): void {
  const normalizer = new RequestNormalizer(options);
  if (socket.readableLength > 0) socket.unshift(normalizer.feed(socket.read(socket.readableLength) as Buffer));
  const push = socket.push.bind(socket);
  socket.push = (bytes: Buffer | null) => push(bytes && normalizer.feed(bytes));
  serve();
  // Once somebody else has listened, the server reads from the stream, not from the handle below it.
  const ignore = () => {};
  socket.on('data', ignore).off('data', ignore);
}

/** Gives a parsed request the method and target that its client has sent. */
export function restored(request: IncomingMessage): IncomingMessage {
  const line = request.headers[options.carrier];
  if (typeof line !== 'string') return request;
  delete request.headers[options.carrier];
  [request.method, request.url] = line.split(' ');
  return request;
}
