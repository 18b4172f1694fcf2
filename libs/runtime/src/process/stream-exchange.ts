import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { connectToSocket, listenOnSocket } from '../machine/unix-socket.ts';

/** Each connection begins with the program's id and the number of its stream, in this many characters. */
const headerLength = 16;

interface Handover {
  readonly sockets: Map<number, Socket>;
  readonly count: number;
  readonly complete: PromiseWithResolvers<Socket[]>;
}

/**
 * Where a helper hands over the streams of programs: a unix socket that only this user reaches. A program has its end of a connection as its
 * own stream, so that bytes, ends and back pressure pass without anybody between.
 */
export class StreamExchange {
  readonly path = join(mkdtempSync(join(tmpdir(), 'orrery-')), 'streams');
  private readonly server: Server;
  private readonly awaited = new Map<number, Handover>();

  constructor() {
    this.server = createServer({ allowHalfOpen: true }, (socket) => this.take(socket));
    listenOnSocket(this.server, this.path);
  }

  /** Resolves with the `count` streams of a program, in order. To be called before the program is asked for. */
  expect(id: number, count: number): Promise<Socket[]> {
    const complete = Promise.withResolvers<Socket[]>();
    // A program that cannot be started is told of by its own answer.
    complete.promise.catch(() => undefined);
    if (count === 0) complete.resolve([]);
    else this.awaited.set(id, { sockets: new Map(), count, complete });
    return complete.promise;
  }

  /** The program will not come. */
  giveUp(id: number, reason: Error): void {
    const handover = this.awaited.get(id);
    if (!handover) return;
    this.awaited.delete(id);
    for (const socket of handover.sockets.values()) socket.destroy();
    handover.complete.reject(reason);
  }

  close(): void {
    this.server.close();
    removeExchange(this.path);
  }

  private take(socket: Socket): void {
    // A connection that breaks ends its stream; how the program ended is told elsewhere.
    socket.on('error', () => undefined);
    const readHeader = (): void => {
      const header = socket.read(headerLength) as Buffer | null;
      if (header === null) return;
      socket.off('readable', readHeader);
      const [id, stream] = header.toString('latin1').split('/').map(Number);
      this.handOver(id ?? 0, stream ?? 0, socket);
    };
    socket.on('readable', readHeader);
  }

  private handOver(id: number, stream: number, socket: Socket): void {
    const handover = this.awaited.get(id);
    if (!handover) return void socket.destroy();
    handover.sockets.set(stream, socket);
    if (handover.sockets.size < handover.count) return;
    this.awaited.delete(id);
    const inOrder = [...handover.sockets].sort(([a], [b]) => a - b);
    handover.complete.resolve(inOrder.map(([, one]) => one));
  }
}

/** The helper's side: a connection for one stream of a program. Nothing is read from it here. */
export async function connectStream(path: string, id: number, stream: number): Promise<Socket> {
  const socket = connectToSocket(path, { allowHalfOpen: true });
  socket.pause();
  await once(socket, 'connect');
  await new Promise<void>((resolve, reject) => {
    socket.write(`${id}/${stream}`.padEnd(headerLength), (error) => (error ? reject(error) : resolve()));
  });
  return socket;
}

/** Removes the socket with its folder; twice is fine. */
export function removeExchange(path: string): void {
  rmSync(dirname(path), { recursive: true, force: true });
}
