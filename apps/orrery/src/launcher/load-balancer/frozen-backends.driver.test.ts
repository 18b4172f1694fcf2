/** @needs linux */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { setTimeout } from 'node:timers/promises';
import { expect, it } from '@jest/globals';
import { CertificateAuthority } from '@orrery/certificates';
import { MemoryLogger, SystemTimers } from '@orrery/runtime';
import { LoadBalancer } from './load-balancer.driver.ts';

const host = '127.0.0.1';
const serverScript = `const server = require('node:https').createServer(JSON.parse(process.argv[1]), ({ url }, response) =>
  url === '/watch' ? response.writeHead(200, { server: process.pid }).flushHeaders() : response.end(),
).listen(0, '${host}', () => console.log(String(server.address().port)));`;

async function apiServer(ca: CertificateAuthority) {
  const { certificate: cert, key } = await ca.issue({ commonName: 'api', names: ['localhost', host] });
  const child = spawn(process.execPath, ['-e', serverScript, JSON.stringify({ cert, key })]);
  const [port] = await once(child.stdout, 'data');
  return { child, name: `${child.pid}`, address: { host, port: Number(port) } };
}

it.concurrent.each([false, true])(
  'cuts no connection while all servers are frozen, and those of one that stays frozen alone (remote: %s)',
  async (isRemote) => {
    const ca = await CertificateAuthority.create('ca');
    const [a, b] = await Promise.all([apiServer(ca), apiServer(ca)]);
    const authority = ca.keyPair.certificate;
    const parts = { authority, timers: new SystemTimers(), logger: new MemoryLogger(), processId: 1 };
    const balancer = new LoadBalancer({ ...parts, addresses: [host], port: 0, backends: [], isRemote });
    const watch = () =>
      new Promise<IncomingMessage>((resolve, reject) => {
        const target = { host, port: balancer.port, path: '/watch', ca: authority, agent: false };
        get(target, (response) => resolve(response.resume().on('error', () => undefined))).on('error', reject);
      });
    const watchOn = async (name: string): Promise<IncomingMessage> => {
      for (;;) {
        const response = await watch();
        if (response.headers.server === name) return response;
        await setTimeout(200);
      }
    };
    try {
      balancer.setBackends([a.address, b.address], a.address);
      await balancer.start();
      const [onA, onB] = [await watchOn(a.name), await watchOn(b.name)];

      for (const { child } of [a, b]) child.kill('SIGSTOP');
      // Longer than a lone frozen server keeps its connections.
      await setTimeout(6_000);
      expect([onA.destroyed, onB.destroyed]).toEqual([false, false]);

      b.child.kill('SIGCONT');
      await once(onA, 'error');
      expect([onB.destroyed, (await watch()).headers.server]).toEqual([false, b.name]);

      a.child.kill('SIGCONT');
      await watchOn(a.name);
    } finally {
      await balancer.stop();
      for (const { child } of [a, b]) child.kill('SIGKILL');
    }
  },
  60_000,
);
