import { once } from 'node:events';
import { mkdirSync, rmSync } from 'node:fs';
import { createServer, type IncomingMessage, type RequestListener, request, type Server } from 'node:http';
import type { Socket } from 'node:net';
import { dirname } from 'node:path';
import { json } from 'node:stream/consumers';
import { connectToSocket, errorMessage, listenOnSocket } from '@orrery/runtime';
import { AdminStream } from './admin-stream.driver.ts';
import {
  AdminError,
  failureOf,
  type LineOf,
  pathOf,
  type ResponseTo,
  UnknownVerbError,
  type VerbRequest,
} from './verb-requests.ts';

/** A request's arguments are in its path, such as the result of an experiment. */
export const requestBytesMax = 4 * 2 ** 20;

/** What the launcher answers on its unix socket. Bodies are JSON, or the lines of an `AdminStream`. */
export type AdminHandler = (path: string, body?: AsyncIterable<Uint8Array>) => Promise<unknown>;

/** The launcher of another host. */
export interface RemoteLauncher {
  readonly name: string;
  /** Throws `NotRunningError`. */
  connect(): Promise<Socket>;
}

/** A launcher: on this host, the path of its socket. */
export type AdminTarget = string | RemoteLauncher;

/** The launcher has not responded within the caller's deadline. It may still carry out the request. */
export class AdminTimeoutError extends Error {
  override readonly name = 'AdminTimeoutError';
  constructor(timeoutMs: number) {
    super(`timed out after ${timeoutMs / 1000} s waiting for the launcher's process to respond`);
  }
}

/** Nobody listens at the socket: the cluster does not run. */
export class NotRunningError extends Error {
  override readonly name = 'NotRunningError';
}

/** This user may not connect, so it is unknown whether the cluster runs. */
export class AdminAccessError extends Error {
  override readonly name = 'AdminAccessError';
}

/** Listens for the `orrery` command; only this machine's owner of the data folder can connect. */
export async function serveAdmin(socketPath: string, handler: AdminHandler): Promise<{ stop(): Promise<void> }> {
  // A named pipe goes with its process.
  if (process.platform !== 'win32') {
    mkdirSync(dirname(socketPath), { recursive: true, mode: 0o700 });
    rmSync(socketPath, { force: true });
  }
  const server = createServer({ maxHeaderSize: requestBytesMax }, adminListener(handler));
  await once(listenOnSocket(server, socketPath), 'listening');
  return { stop: () => closeServer(server) };
}

export function adminListener(handler: AdminHandler): RequestListener {
  return (incoming, outgoing) => {
    handler(incoming.url ?? '/', incoming.iterator({ destroyOnReturn: false })).then(
      (answer) =>
        answer instanceof AdminStream
          ? answer.writeTo(outgoing)
          : outgoing.writeHead(200).end(JSON.stringify(answer ?? {})),
      (error: unknown) =>
        outgoing
          .writeHead(error instanceof UnknownVerbError ? 404 : 500)
          .end(JSON.stringify({ error: errorMessage(error) })),
    );
  };
}

/** Asks the launcher behind the socket. Throws `NotRunningError`, `AdminError`, and after `timeoutMs` an `AdminTimeoutError`. */
export async function askAdmin<const R extends VerbRequest>(target: AdminTarget, asked: R, timeoutMs?: number) {
  return (await json(await send(target, asked, timeoutMs))) as ResponseTo<R>;
}

/** The lines of an `AdminStream`, until it ends or the cluster stops. Throws `NotRunningError` and `AdminError`. */
export async function* followAdmin<const R extends VerbRequest>(target: AdminTarget, asked: R) {
  const incoming = await send(target, asked);
  try {
    yield* linesOf<LineOf<R>>(incoming);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ECONNRESET') throw error;
  }
}

/** Of the response that an `AdminStream` writes. */
export async function* linesOf<T>(incoming: IncomingMessage, lengthMax = Infinity): AsyncGenerator<T> {
  let rest = '';
  for await (const piece of incoming.setEncoding('utf8')) {
    const texts = (rest + piece).split('\n');
    rest = texts.pop() ?? '';
    if (rest.length > lengthMax) throw new AdminError('a line of the response is too long');
    for (const text of texts) {
      const { line, error } = JSON.parse(text) as { line: T; error?: string };
      if (error !== undefined) throw new AdminError(error);
      yield line;
    }
  }
}

async function send(target: AdminTarget, asked: VerbRequest, timeoutMs = 0): Promise<IncomingMessage> {
  const [name, socket] =
    typeof target === 'string' ? [target, await open(target)] : [target.name, await target.connect()];
  const incoming = await new Promise<IncomingMessage>((resolve, reject) => {
    socket.setTimeout(timeoutMs, () => {
      reject(new AdminTimeoutError(timeoutMs));
      socket.destroy();
    });
    request({ createConnection: () => socket, path: pathOf(asked), method: 'POST' }, resolve)
      .on('error', (cause) => reject(new NotRunningError(`no cluster is listening at ${name}`, { cause })))
      .end();
  });
  if (incoming.statusCode === 200) return incoming;
  const { error } = (await json(incoming)) as { error?: string };
  throw failureOf(asked, incoming.statusCode, error);
}

/** Whether a launcher listens at the socket. Throws `AdminAccessError`. */
export async function isRunning(socketPath: string): Promise<boolean> {
  try {
    (await open(socketPath)).destroy();
    return true;
  } catch (error) {
    if (error instanceof AdminAccessError) throw error;
    return false;
  }
}

function open(socketPath: string): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connectToSocket(socketPath);
    socket.once('connect', () => resolve(socket)).on('error', (cause) => reject(whyNot(socketPath, cause)));
  });
}

function whyNot(socketPath: string, cause: NodeJS.ErrnoException): Error {
  switch (cause.code) {
    case 'EACCES':
    case 'EPERM':
      return new AdminAccessError(`permission denied at ${socketPath}: the cluster is another user's; try sudo`, {
        cause,
      });
    default:
      return new NotRunningError(
        `no cluster is listening at ${socketPath}; orrery list shows the clusters, and orrery up starts one`,
        { cause },
      );
  }
}

/** Also closes its open connections. */
export function closeServer(server: Server): Promise<void> {
  server.closeAllConnections();
  return new Promise((resolve) => server.close(() => resolve()));
}
