import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { addAbortSignal, pipeline } from 'node:stream';
import type { TestMachine } from '../support/test-machine.ts';

const client = `const [host, port] = process.argv.slice(1);
const socket = net.connect(port, host).on('error', () => {}).on('close', () => process.exit());
process.stdin.pipe(socket).pipe(process.stdout);`;

/** Makes an address within a machine's network namespace reachable for the browser, on a loopback port. */
export async function relay(machine: TestMachine, address: string): Promise<AsyncDisposable & { url: string }> {
  const url = new URL(address);
  const [program = '', ...args] = machine.inside([process.execPath, '-e', client, url.hostname, url.port]);
  const stop = new AbortController();
  const server = createServer((socket) => {
    const child = spawn(program, args, { stdio: ['pipe', 'pipe', 'inherit'] });
    pipeline(addAbortSignal(stop.signal, socket), child.stdin, () => undefined);
    child.stdout.pipe(socket);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  url.host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  return {
    url: url.href,
    async [Symbol.asyncDispose]() {
      stop.abort();
      await server[Symbol.asyncDispose]();
    },
  };
}
