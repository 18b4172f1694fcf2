/** @needs linux, flock, unshare */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { nodeProgram, systemProcesses } from '@orrery/runtime';

const directory = mkdtempSync(join(tmpdir(), 'orrery-agent-'));
afterAll(() => rmSync(directory, { recursive: true }));

/** The agent holds a lock for as long as it lives. Its parent dies at the first of many sockets. */
const parent = `
const { SocketAgent } = await import(process.argv[1]);
const agent = new SocketAgent({ enter: ['flock', '--no-fork', process.cwd() + '/lock', 'unshare', '-Urn'] });
await Promise.race([1, 2, 3, 4, 5, 6, 7, 8].map((port) => agent.listen('0.0.0.0', port)));
process.kill(process.pid, 'SIGKILL');`;

it('exits with a parent that is killed while sockets are on their way to it', async () => {
  const { command, args } = nodeProgram(import.meta.url, 'socket-agent.driver');
  const killed = await systemProcesses.run(command, ['--input-type=module', '-e', parent, ...args], { cwd: directory });
  expect(killed).toMatchObject({ exitCode: 137, stderr: '' });
  const unlocked = await systemProcesses.run('flock', ['--timeout', '20', 'lock', 'echo', 'free'], { cwd: directory });
  expect(unlocked.stdout).toBe('free\n');
});
