import { once } from 'node:events';
import { mkdirSync, rmSync } from 'node:fs';
import type { ServerHttp2Stream } from 'node:http2';
import { createServer, type Server, type Socket } from 'node:net';
import { dirname } from 'node:path';
import { Duplex } from 'node:stream';
import { splice } from '@orrery/runtime';
import { linkSocket, relaySocket } from './container-layout.ts';
import { LinkSession } from './link-session.driver.ts';

/** Longer than a relay needs to connect again. */
const absenceMaxMs = 20_000;
/** Further connections of the cluster's processes to the host are closed. */
const connectionsMax = 4096;

/** The entrypoint's end of the link to the host: takes its sessions, and hands the cluster's connections to its relay. */
export class LinkServer {
  private readonly starting = Promise.withResolvers<void>();
  /** Resolves when a command of the host has started the cluster. */
  readonly started = this.starting.promise;
  /** At most one of these two has entries. */
  private readonly offers = new Set<ServerHttp2Stream>();
  private readonly waiting = new Set<Socket>();
  private absence: NodeJS.Timeout | undefined;

  /** `onAbandoned` is called when the host has had no relay for a while. */
  constructor(private readonly onAbandoned: () => void) {}

  /** Serves until the process exits. */
  async start(): Promise<void> {
    const hooks = { accept: (stream: ServerHttp2Stream) => this.offer(stream), started: this.starting.resolve };
    const toHost = createServer({ allowHalfOpen: true }, (socket) => this.carry(socket));
    toHost.maxConnections = connectionsMax;
    await listen(toHost, relaySocket);
    await listen(
      createServer((socket) => void new LinkSession(hooks).serve(socket)),
      linkSocket,
    );
    this.match();
  }

  private offer(stream: ServerHttp2Stream): void {
    this.offers.add(stream);
    stream.once('close', () => this.offers.delete(stream) && this.match());
    this.match();
  }

  private carry(socket: Socket): void {
    this.waiting.add(socket);
    socket.on('error', () => socket.destroy()).once('close', () => this.waiting.delete(socket));
    this.match();
  }

  private match(): void {
    for (const offer of this.offers) {
      clearTimeout(this.absence);
      this.absence = undefined;
      const [socket] = this.waiting;
      if (socket === undefined) return;
      this.offers.delete(offer);
      if (offer.destroyed || offer.closed) continue;
      this.waiting.delete(socket);
      offer.respond();
      splice(socket, offer);
    }
    this.absence ??= setTimeout(this.onAbandoned, absenceMaxMs);
  }
}

async function listen(server: Server, path: string): Promise<void> {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  rmSync(path, { force: true });
  await once(server.listen(path), 'listening');
}

/** One session on standard input and output, in a container that only has the volume of a stopped cluster. */
export async function serveOnce(): Promise<never> {
  const hooks = { accept: (stream: ServerHttp2Stream) => stream.close(), started: () => undefined };
  // @ts-expect-error Node also accepts a pair of its own streams, but its types list only web streams.
  await new LinkSession(hooks).serve(Duplex.from({ readable: process.stdin, writable: process.stdout }));
  process.exit(0);
}
