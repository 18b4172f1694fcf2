import { createSocket } from 'node:dgram';
import { on, once } from 'node:events';
import { connect } from 'node:net';
import { flags, headerBytes } from '../messages/message-layout.ts';
import type { Query } from '../messages/query.ts';
import { framed, unframed } from '../messages/tcp-frames.ts';
import type { Resolver } from './resolvers.ts';

/** The resolver's reply. Each query has a socket, hence a port, of its own, which makes a reply hard to forge. Rejects when `signal` aborts. */
export async function askResolver(resolver: Resolver, query: Query, signal: AbortSignal): Promise<Buffer> {
  const exchange = query.transport === 'udp' ? overUdp : overTcp;
  for await (const reply of exchange(resolver, query.message, signal)) if (isReplyTo(query, reply)) return reply;
  throw new Error('the resolver closed the connection');
}

async function* overUdp({ address, port }: Resolver, message: Buffer, signal: AbortSignal): AsyncGenerator<Buffer> {
  // Errors end the waits below; one that comes after them concerns nobody.
  const socket = createSocket(address.includes(':') ? 'udp6' : 'udp4').on('error', () => undefined);
  try {
    socket.connect(port, address);
    await once(socket, 'connect', { signal });
    socket.send(message);
    for await (const [reply] of on(socket, 'message', { signal })) yield reply;
  } finally {
    socket.close();
  }
}

function overTcp({ address, port }: Resolver, message: Buffer, signal: AbortSignal): AsyncGenerator<Buffer> {
  const socket = connect({ host: address, port, signal });
  socket.write(framed(message));
  return unframed(socket);
}

function isReplyTo({ message, question }: Query, reply: Buffer): boolean {
  const repeated = reply.toString('latin1', headerBytes, headerBytes + question.length);
  return (
    repeated.toLowerCase() === question.toString('latin1').toLowerCase() &&
    reply.readUInt16BE(0) === message.readUInt16BE(0) &&
    (reply.readUInt16BE(2) & flags.reply) !== 0
  );
}
