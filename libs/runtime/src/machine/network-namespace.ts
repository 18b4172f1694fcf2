import { spawn } from 'node:child_process';
import type { Server } from 'node:net';

/** The words before a command that run it in the network namespace bound to the file `namespace`. None for this process' own. */
export function inNetwork(namespace: string | undefined): string[] {
  return namespace === undefined ? [] : ['nsenter', `--net=${namespace}`, '--'];
}

/** A port could not be opened in a network namespace. */
export class ListenError extends Error {
  override readonly name = 'ListenError';
  constructor(
    readonly namespace: string,
    reason: string,
  ) {
    super(`in the network namespace ${namespace}: ${reason}`);
  }
}

/** Where a server listens. */
export interface ListenAddress {
  readonly bindAddress: string;
  readonly port: number;
  /** File of a network namespace. Default: this process' own. */
  readonly networkNamespace?: string | undefined;
}

/** Opens a port and sends its socket to the parent. Connections that come before the parent has it are refused. */
const opener = `
const server = require('node:net').createServer((early) => early.destroy());
server.on('error', ({ message }) => { console.error(message); process.exit(1); });
server.listen(Number(process.argv[2]), process.argv[1], () => process.send('open', server, () => process.exit(0)));`;

/** Resolves when the server listens. Throws `ListenError` for another namespace, and Node's own errors for this one. */
export async function listenAt(server: Server, { bindAddress, port, networkNamespace }: ListenAddress): Promise<void> {
  const target =
    networkNamespace === undefined ? { host: bindAddress, port } : await openIn(networkNamespace, bindAddress, port);
  await new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(target, resolve);
  });
}

/** Node cannot enter a namespace, but a socket stays in the one where it was made: a short-lived child makes it. */
function openIn(namespace: string, bindAddress: string, port: number): Promise<Server> {
  const [program = '', ...args] = [...inNetwork(namespace), process.execPath, '-e', opener, bindAddress, String(port)];
  const child = spawn(program, args, { stdio: ['ignore', 'ignore', 'pipe', 'ipc'] });
  let complaint = '';
  child.stderr?.on('data', (chunk) => {
    complaint += chunk;
  });
  return new Promise((resolve, reject) => {
    let opened: Server | undefined;
    child.once('message', (_, server) => {
      opened = (server as Server).on('connection', (early) => early.destroy());
    });
    child.once('error', reject);
    // The child accepts connections too, until it has ended.
    child.once('close', () => (opened ? resolve(opened) : reject(new ListenError(namespace, complaint.trim()))));
  });
}
