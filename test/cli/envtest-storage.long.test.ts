import { constants, existsSync, mkdirSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { ConfigMap } from '@orrery/api/objects';
import type { HttpApiClient } from '@orrery/client';
import { Etcd3 } from 'etcd3';
import { orreryScript, type Running, User } from '../support/command-user.ts';
import { eventually } from '../support/eventually.ts';
import { EnvtestControlPlane } from './envtest-control-plane.ts';

const namespace = 'default';
let user: User;
let plane: EnvtestControlPlane;
const clients: { close(): unknown }[] = [];

beforeEach(async () => {
  user = new User();
  plane = new EnvtestControlPlane(user, 'assets');
  await user.orrery('envtest', 'assets', '--preset=bare');
});
afterEach(async () => {
  for (const client of clients.splice(0)) await client.close();
  await user.leave();
});

function closedLater<Client extends { close(): unknown }>(client: Client): Client {
  clients.push(client);
  return client;
}

const create = (api: HttpApiClient, name: string) => api.create(ConfigMap, { metadata: { namespace, name } });

async function namesIn(api: HttpApiClient): Promise<unknown[]> {
  return (await api.list(ConfigMap, { namespace })).items.map(({ metadata }) => metadata.name);
}

/** How the process has opened the write-ahead log. */
function logAccess({ child }: Running): 'none' | 'synced' | 'unsynced' {
  const flags = readdirSync(`/proc/${child.pid}/fd`).flatMap((fd) => {
    try {
      if (!readlinkSync(`/proc/${child.pid}/fd/${fd}`).includes('/etcd-data/')) return [];
      return Number.parseInt(readFileSync(`/proc/${child.pid}/fdinfo/${fd}`, 'utf8').split('flags:')[1] ?? '', 8);
    } catch {
      // Closed meanwhile.
      return [];
    }
  });
  if (flags.length === 0) return 'none';
  return flags.some((flag) => flag & constants.O_DSYNC) ? 'synced' : 'unsynced';
}

it('runs storage in each API server in turn, also after SIGKILL and with a long TMPDIR', async () => {
  const temporary = join(user.home, 'long'.repeat(30));
  mkdirSync(temporary);
  const environment = `TMPDIR=${temporary}`;
  const etcd = await plane.startEtcd('--unsafe-no-fsync=true', environment);
  expect(await (await fetch(`${plane.etcdUrl}/health`)).json()).toMatchObject({ health: 'true' });
  const killed = await plane.startApiServer('', environment);
  await create(closedLater(plane.client()), 'kept');
  expect([etcd, killed].map(logAccess)).toEqual(['none', 'unsynced']);
  const [{ data }] = JSON.parse(await user.run('env', environment, orreryScript, 'list', '--json'));
  await killed.stop('SIGKILL');
  await user.orrery('down', '--data', data);
  expect(existsSync(data)).toBe(false);

  const next = await plane.startApiServer('--anonymous-auth=false', environment);
  expect(await namesIn(closedLater(plane.client()))).toEqual(['kept']);
  expect([etcd, next].map(logAccess)).toEqual(['none', 'unsynced']);
  expect(await next.stop()).toMatchObject({ exitCode: 0, stderr: '' });
  const direct = closedLater(new Etcd3({ hosts: plane.etcdUrl }));
  expect(await direct.getAll().prefix('/registry/core/configmaps/default/').keys()).toHaveLength(1);
  expect(logAccess(etcd)).toBe('unsynced');
  expect(await etcd.stop()).toMatchObject({ exitCode: 0 });
  expect(readdirSync(temporary).join()).not.toContain('orrery');
});

it('moves storage to etcd for a direct client, without failing a write or breaking a watch', async () => {
  const etcd = await plane.startEtcd();
  const server = await plane.startApiServer();
  const api = closedLater(plane.client());
  const { resourceVersion = '' } = (await create(api, 'first')).metadata;
  expect([etcd, server].map(logAccess)).toEqual(['none', 'synced']);
  const seen: unknown[] = [];
  const events = await api.watch(ConfigMap, { namespace, resourceVersion, signal: new AbortController().signal });
  const watching = (async () => {
    for await (const { type, object } of events) {
      if (type === 'ADDED') seen.push(object.metadata.name);
      if (type === 'DELETED') return object.metadata.name;
    }
    return undefined;
  })();

  const direct = closedLater(new Etcd3({ hosts: plane.etcdUrl }));
  const keyOf = (name: string) => `/registry/core/configmaps/default/${name}`;
  const written: string[] = [];
  let stored: string | null | undefined;
  const writing = (async () => {
    while (stored === undefined) written.push((await create(api, `during-${written.length}`)).metadata.name);
  })();
  stored = await direct.get(keyOf('first')).string();
  await writing;
  expect(JSON.parse(stored ?? '')).toMatchObject({ kind: 'ConfigMap', metadata: { name: 'first' } });
  expect([etcd, server].map(logAccess)).toEqual(['synced', 'none']);

  await direct.put(keyOf('direct')).value(String(stored).replace('"first"', '"direct"'));
  await direct.delete().key(keyOf('first'));
  expect(await watching).toBe('first');
  expect(seen).toEqual([...written, 'direct']);
});

it('serves two API servers from one etcd', async () => {
  await plane.start();
  const first = closedLater(plane.client());
  await create(first, 'one');
  await plane.startApiServer();
  const second = closedLater(plane.client());
  await create(second, 'two');
  expect([await namesIn(first), await namesIn(second)]).toEqual([
    ['one', 'two'],
    ['one', 'two'],
  ]);
});

it.each(['SIGTERM', 'SIGKILL'] as const)('stops storage at %s of etcd, and goes on with the next', async (signal) => {
  const etcd = await plane.startEtcd();
  const server = await plane.startApiServer();
  const api = closedLater(plane.client());
  await create(api, 'before');
  expect(await etcd.stop(signal)).toMatchObject({ exitCode: signal === 'SIGTERM' ? 0 : null });
  await eventually('the API server has closed the log', async () => logAccess(server) === 'none');
  const pending = create(api, 'during');
  await plane.startEtcd();
  await pending;
  expect(await namesIn(api)).toEqual(['before', 'during']);
  await server.stop();
});

it('fails the start of etcd on damaged data, a port in use, or a wrong flag', async () => {
  await plane.startEtcd();
  const start = (...flags: string[]) => user.start(join(user.home, 'assets/etcd'), ...flags).ended;
  const failure = (exitCode: number, text: string) => ({ exitCode, stderr: expect.stringContaining(text) });
  const url = `--listen-client-urls=${plane.etcdUrl}`;
  expect(await start(url, '--data-dir=other')).toMatchObject(failure(1, 'EADDRINUSE'));
  plane.write('other/format.json', 'damaged');
  expect(await start(url, '--data-dir=other')).toMatchObject(failure(1, 'format'));
  expect(await start('--listen-client-urls=https://127.0.0.1:1')).toMatchObject(failure(2, 'http://HOST:PORT'));
});
