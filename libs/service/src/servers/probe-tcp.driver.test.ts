/** @needs linux */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { afterEach, expect, it } from '@jest/globals';
import { probeProcess, probeTcp } from './probe-tcp.driver.ts';

const script = `require('node:http').createServer().listen(0, '127.0.0.1', function () { process.send(this.address().port) })`;
let server: ChildProcess;
afterEach(() => void server.kill('SIGKILL'));

it('only the probe of the process tells a frozen server from a running one', async () => {
  server = spawn(process.execPath, ['-e', script], { stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
  const [port] = await once(server, 'message');
  const states = () => Promise.all([probeTcp, probeProcess].map((probe) => probe('127.0.0.1', port)));
  expect(await states()).toEqual(['open', 'open']);
  server.kill('SIGSTOP');
  expect(await states()).toEqual(['open', 'stalled']);
  server.kill('SIGCONT');
  expect(await states()).toEqual(['open', 'open']);
  server.kill('SIGKILL');
  await once(server, 'exit');
  expect(await states()).toEqual(['closed', 'closed']);
});
