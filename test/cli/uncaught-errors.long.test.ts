/** @ordered */
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect as connectTls } from 'node:tls';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { Pod } from '@orrery/api/objects';
import { HttpApiClient, readKubeconfig } from '@orrery/client';
import { SystemTimers } from '@orrery/runtime';
import { freePort } from '@orrery/testing';
import { eventually } from '../support/eventually.ts';
import { CommandLineCluster, succeeded } from '../support/orrery-command.ts';

/** A scheduler plugin with the bug that a pod's name asks for, once for each pod. */
const buggyPlugin = `
import { Socket } from 'node:net';
const bugs = {
  exception: () => setTimeout(() => { throw new TypeError('a bug in a timer'); }),
  rejection: () => void Promise.reject(new TypeError('a bug in a promise')),
  socket: () => new Socket().destroy(Object.assign(new Error('read ECONNRESET'), { code: 'ECONNRESET' })),
};
export default class Buggy {
  name = 'Buggy';
  consider({ pod }) {
    bugs[pod.metadata.name]?.();
    delete bugs[pod.metadata.name];
  }
}`;

const cluster = new CommandLineCluster();
const folder = mkdtempSync(join(tmpdir(), 'orrery-plugin-'));
const ports = { api: 0, scheduler: 0, 'controller-manager': 0 };
let api: HttpApiClient;

beforeAll(async () => {
  writeFileSync(join(folder, 'buggy.mjs'), buggyPlugin);
  ports.scheduler = await freePort();
  ports['controller-manager'] = await freePort();
  await cluster.up(
    ...['--bus', 'memory', '--scheduler-plugin', `Buggy=${join(folder, 'buggy.mjs')}`],
    ...[`--scheduler-port=${ports.scheduler}`, `--controller-manager-port=${ports['controller-manager']}`],
  );
  const access = readKubeconfig(readFileSync(join(cluster.data, 'kubeconfig'), 'utf8'));
  ports.api = Number(new URL(access.server).port);
  api = new HttpApiClient(access, new SystemTimers());
});

afterAll(async () => {
  api?.close();
  rmSync(folder, { recursive: true });
  await cluster.remove();
});

const log = () => readFileSync(join(cluster.data, 'logs/orrery.log'), 'utf8');

/** Of the instances that have any. Throws unless all are healthy. */
async function restarts(): Promise<Record<string, number>> {
  const rows: { instance: string; restarts: number }[] = JSON.parse(
    succeeded(await cluster.orrery('status', '--check', '--json')),
  );
  return Object.fromEntries(rows.filter((row) => row.restarts > 0).map((row) => [row.instance, row.restarts]));
}

async function runPod(name: string): Promise<void> {
  const key = { namespace: 'default', name };
  await api.create(Pod, { metadata: key, spec: { containers: [{ name: 'app', image: 'app' }] } });
  await eventually(`${name} runs`, async () => (await api.get(Pod, key))?.status.phase === 'Running');
}

it('broken connections end nothing but themselves, and leave no descriptor [needs linux]', async () => {
  const [{ processId }] = JSON.parse(succeeded(await cluster.orrery('status', '--json')));
  const descriptors = () => readdirSync(`/proc/${processId}/fd`).length;
  const idle = descriptors();
  const upgrade = 'HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n';
  const requests = [
    'no HTTP\r\n\r\n',
    'GET /healthz HTTP/1.1\r\nHost: a\r\n\r\n',
    'GET //[ HTTP/1.1\r\nHost: a\r\n\r\n',
    'POST /api HTTP/1.1\r\nHost: a\r\nContent-Length: 100\r\n\r\nhalf',
    'CONNECT a:1 HTTP/1.1\r\nHost: a\r\n\r\n',
    `GET /api/v1/pods?watch=1 ${upgrade}`,
    `GET //[%zz ${upgrade}`,
  ];
  const send = (socket: Socket, text: string) =>
    new Promise((sent) => socket.on('error', () => undefined).write(text, sent));
  for (const text of requests) {
    const admin = connect(join(cluster.data, 'run/orrery.sock'));
    await send(admin, text);
    admin.destroy();
    for (const port of Object.values(ports)) {
      for (const protocol of [undefined, 'http/1.1', 'h2']) {
        const socket = connect(port, '127.0.0.1');
        await once(socket, 'connect');
        const tls = protocol && { socket, rejectUnauthorized: false, ALPNProtocols: [protocol, 'http/1.1'] };
        const secured = tls ? connectTls(tls) : undefined;
        if (secured) await once(secured, 'secureConnect');
        await send(secured ?? socket, text);
        if (!socket.destroyed) socket.resetAndDestroy();
      }
    }
  }
  await eventually('the descriptors are closed', async () => descriptors() <= idle);
  await runPod('after-resets');
  expect(await restarts()).toEqual({});
  expect(log()).not.toMatch(/crashed|uncaught|unhandled/);
});

it('a socket error without a listener is only logged', async () => {
  await runPod('socket');
  await eventually('it is logged', async () => log().includes('unhandled connection error'));
  expect(await restarts()).toEqual({});
});

it.each([
  ['exception', 1],
  ['rejection', 2],
])('an uncaught %s restarts its service and no other', async (bug, count) => {
  await runPod(bug);
  await eventually('the scheduler is back', async () => (await restarts())['scheduler-1'] === count);
  await runPod(`after-${bug}`);
  expect(await restarts()).toEqual({ 'scheduler-1': count });
});
