import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { AddressInfo, Server } from 'node:net';
import { join } from 'node:path';
import { goProgram } from '../../support/go-program.ts';
import { run, succeeded } from '../../support/orrery-command.ts';

const directory = join(import.meta.dirname, 'go-peer');
const program = () => goProgram(directory, 'build', join(directory, 'main.go'));

/** What Go's client gets. The fields of `call` and the roles are those of `go-peer/main.go`. */
export async function goClient(call: object, role: 'request' | 'cancel' = 'request') {
  return JSON.parse(succeeded(await run(await program(), [role], { input: JSON.stringify(call) })));
}

export async function goServer(): Promise<{ readonly port: number; close(): void }> {
  const child = spawn(await program(), ['serve'], { stdio: ['ignore', 'pipe', 'inherit'] });
  const [port] = await once(child.stdout, 'data');
  return { port: Number(String(port)), close: () => void child.kill() };
}

export async function portOf(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}
