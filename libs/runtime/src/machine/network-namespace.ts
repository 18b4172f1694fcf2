import { spawn } from 'node:child_process';
import { type AddressInfo, createServer, type Server, type ServerOpts, type Socket } from 'node:net';

/** The words before a command that run it in the network namespace bound to the file `namespace`. None for this process' own. */
export function inNetwork(namespace: string | undefined): string[] {
  return namespace === undefined ? [] : ['nsenter', `--net=${namespace}`, '--'];
}

/** A socket could not be opened in a network namespace. */
export class NamespaceSocketError extends Error {
  override readonly name = 'NamespaceSocketError';
  constructor(
    readonly namespace: string,
    reason: string,
  ) {
    super(`in the network namespace ${namespace}: ${reason}`);
  }
}

/** Where a server listens. */
export interface ListenAddress {
  /** One address, or several with commas between them. */
  readonly bindAddress: string;
  readonly port: number;
  /** File of a network namespace. Default: this process' own. */
  readonly networkNamespace?: string | undefined;
}

/** Opens a port and sends its socket to the parent. Connections that come before the parent has it are refused. */
const listener = `
const server = require('node:net').createServer((early) => early.destroy());
server.on('error', ({ message }) => { console.error(message); process.exit(1); });
server.listen(Number(process.argv[2]), process.argv[1], () => process.send('open', server, () => process.exit(0)));`;

/** Connects to a port and sends the socket to the parent, without reading from it. */
const connector = `
const fail = (message) => { console.error(message); process.exit(1); };
const socket = new (require('node:net').Socket)().pause().on('error', ({ message, code }) => fail(message || code));
socket.setTimeout(Number(process.argv[3]), () => fail('i/o timeout'));
socket.connect(Number(process.argv[2]), process.argv[1], () => process.send('open', socket, () => process.exit(0)));`;

/** A TCP connection from inside a network namespace. It costs the start of a process. Throws `NamespaceSocketError`. */
export function connectIn(namespace: string, host: string, port: number, timeoutMs: number): Promise<Socket> {
  return openIn<Socket>(namespace, connector, [host, port, timeoutMs]);
}

/** Resolves when the server listens. Throws `NamespaceSocketError` for another namespace, and Node's own errors for this one. */
export async function listenAt(server: Server, address: ListenAddress): Promise<void> {
  const [first = '', ...others] = address.bindAddress.split(',');
  await listenAtOne(server, { ...address, bindAddress: first });
  const { port } = server.address() as AddressInfo;
  try {
    for (const bindAddress of others) await listenAtOne(feederOf(server), { ...address, bindAddress, port });
  } catch (error) {
    server.close();
    throw error;
  }
}

/** A server has one address, so another one accepts connections for it, and closes with it. */
function feederOf(server: Server): Server {
  const { allowHalfOpen, noDelay } = server as ServerOpts;
  const feeder = createServer({ allowHalfOpen, noDelay }, (socket) =>
    server.listening ? server.emit('connection', socket) : socket.destroy(),
  );
  server.once('close', () => feeder.close());
  return feeder;
}

async function listenAtOne(server: Server, { bindAddress, port, networkNamespace }: ListenAddress): Promise<void> {
  const target =
    networkNamespace === undefined
      ? { host: bindAddress, port }
      : await openIn<Server>(networkNamespace, listener, [bindAddress, port]);
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(target, resolve);
  });
}

/** Node cannot enter a namespace, but a socket stays in the one where it was made: a short-lived child makes it. */
function openIn<T extends Server | Socket>(
  namespace: string,
  script: string,
  words: readonly (string | number)[],
): Promise<T> {
  const [program = '', ...args] = [...inNetwork(namespace), process.execPath, '-e', script, '--', ...words.map(String)];
  const child = spawn(program, args, { stdio: ['ignore', 'ignore', 'pipe', 'ipc'] });
  let complaint = '';
  child.stderr?.on('data', (chunk) => {
    complaint += chunk;
  });
  return new Promise((resolve, reject) => {
    let opened: T | undefined;
    child.once('message', (_, handle) => {
      opened = handle as T;
      (handle as Server).on('connection', (early) => early.destroy()).on('error', reject);
    });
    child.once('error', reject);
    // The child accepts connections too, until it has ended.
    child.once('close', () =>
      opened ? resolve(opened) : reject(new NamespaceSocketError(namespace, complaint.trim())),
    );
  });
}
