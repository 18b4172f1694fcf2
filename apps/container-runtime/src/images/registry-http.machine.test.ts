import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { RegistryHttp } from './registry-http.driver.ts';

const serveOnNode = `require('node:http').createServer((_, response) => response.end('node'))
  .listen(0, '127.0.0.1', function () { console.log(this.address().port); });`;

describe('a registry on loopback, for a node with a network of its own', () => {
  const onMachine = createServer((_, response) => response.end('machine'));
  let node: ChildProcess;
  let nodePort: number;

  beforeAll(async () => {
    const script = 'ip link set lo up && exec "$0" -e "$1"';
    const child = spawn('unshare', ['--net', 'sh', '-c', script, process.execPath, serveOnNode]);
    node = child;
    nodePort = Number(String(await once(child.stdout, 'data')));
    await once(onMachine.listen(0, '127.0.0.1'), 'listening');
  });
  afterAll(() => {
    node.kill();
    onMachine.close();
  });

  const ask = async (port: number) => {
    const http = new RegistryHttp(20_000, {}, `/proc/${node.pid}/ns/net`);
    return text(await http.send(new URL(`http://localhost:${port}/v2/`), { headers: {} }));
  };

  it("is the node's, where one listens there", async () => {
    expect(await ask(nodePort)).toBe('node');
  }, 30_000);

  it("is the machine's otherwise", async () => {
    expect(await ask((onMachine.address() as AddressInfo).port)).toBe('machine');
  }, 30_000);
});
