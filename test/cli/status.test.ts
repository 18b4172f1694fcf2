/** @needs nats-server */
import { once } from 'node:events';
import { mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { ConfigMap, ValidatingWebhookConfiguration } from '@orrery/api/objects';
import { HttpApiClient, readKubeconfigFile } from '@orrery/client';
import { clusterLayout } from '@orrery/cluster/basics';
import { SystemTimers } from '@orrery/runtime';
import { freePort } from '@orrery/testing';
import { eventually } from '../support/eventually.ts';
import { CommandLineCluster, succeeded } from '../support/orrery-command.ts';

interface Row {
  readonly instance: string;
  readonly processId: number;
  readonly healthy: boolean;
  readonly message: string;
  readonly leader?: boolean;
  readonly revision?: number;
  readonly lag?: number;
}

const cluster = new CommandLineCluster();
const up = () => cluster.up('--containers', 'simulated', '--bus', 'nats');
const rows = async () => JSON.parse(succeeded(await cluster.orrery('status', '--json'))) as Row[];
const broker = async () => (await rows()).find(({ instance }) => instance === 'nats') as Row;
const untilHealthy = () =>
  eventually('all is healthy', async () => (await cluster.orrery('status', '--check')).exitCode === 0);

beforeAll(up);
afterAll(() => cluster.remove());

describe('orrery status', () => {
  it('names the leaders, and the lag of each replica and consumer', async () => {
    const named = async (has: (row: Row) => unknown) => (await rows()).filter(has).map(({ instance }) => instance);
    expect(await named(({ leader }) => leader)).toEqual(['nats', 'storage-1', 'controller-manager-1', 'scheduler-1']);
    expect(await named(({ lag }) => lag !== undefined)).toEqual(
      expect.arrayContaining(['nats', 'storage-1', 'apiserver-1', 'scheduler-1', 'kubelet-node-1']),
    );
    expect(succeeded(await cluster.orrery('status', '--check'))).toMatch(/^storage .* healthy .* leader +\d+$/m);
  });

  it('takes an advanced or paused clock for no skew', async () => {
    for (const operation of [['advance', '1m'], ['pause'], ['resume']]) {
      succeeded(await cluster.orrery('time', ...operation));
      succeeded(await cluster.orrery('status', '--check'));
    }
  });

  it('fails the check if the request for the event streams gets no response', async () => {
    const { adminSocket } = clusterLayout(cluster.data);
    const socketPath = join(adminSocket, '../moved');
    renameSync(adminSocket, socketPath);
    const proxy = createServer((incoming, outgoing) => {
      const { method, url: path, headers } = incoming;
      if (path?.startsWith('/event-survey')) return void outgoing.destroy();
      const onward = request({ socketPath, method, path, headers, agent: false }, (response) =>
        response.pipe(outgoing.writeHead(response.statusCode ?? 502, response.headers)),
      );
      incoming.pipe(onward);
    });
    try {
      await once(proxy.listen(adminSocket), 'listening');
      expect(await cluster.orrery('status', '--check')).toMatchObject({
        exitCode: 1,
        stderr: expect.stringMatching(/Events were not checked.*not healthy: the event streams; --all=false/s),
      });
      succeeded(await cluster.orrery('status', '--check', '--all=false'));
    } finally {
      await once(proxy.close(), 'close');
      renameSync(socketPath, adminSocket);
    }
  });

  it('reports a frozen broker, and exits with 1 only under --check', async () => {
    const { processId } = await broker();
    // A signal to process 0 would reach the test itself.
    expect(processId).toBeGreaterThan(0);
    process.kill(processId, 'SIGSTOP');
    try {
      await eventually('the broker is unhealthy', async () => (await broker()).message === 'does not answer');
      expect(await cluster.orrery('status', '--check')).toMatchObject({
        exitCode: 1,
        stdout: expect.stringMatching(/^nats .* unhealthy: does not answer/m),
        stderr: expect.stringContaining('not healthy: nats'),
      });
    } finally {
      process.kill(processId, 'SIGCONT');
    }
    await untilHealthy();
  });
});

it('orrery why lists a service that is not healthy, and its exit code stays [long]', async () => {
  succeeded(await cluster.orrery('stop', 'scheduler-1'));
  const outcome = await cluster.orrery('why', '-n', 'default', '--fail-on=problems');
  succeeded(await cluster.orrery('start', 'scheduler-1'));
  await untilHealthy();
  expect(succeeded(outcome)).toMatch(/^Orrery's scheduler \(scheduler-1\) is stopped.*^1 unhealthy service found/ms);
  expect(outcome.stdout).not.toContain('No problems found');
});

it('status and why name a dead webhook with a URL, which fails the check [long]', async () => {
  const api = new HttpApiClient(readKubeconfigFile(join(cluster.data, 'kubeconfig')), new SystemTimers());
  const webhook = {
    name: 'gone.example.org',
    clientConfig: { url: `https://127.0.0.1:${await freePort()}/` },
    rules: [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['configmaps'] }],
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
  };
  const key = { namespace: '', name: 'gone' };
  await api.create(ValidatingWebhookConfiguration, { metadata: key, webhooks: [webhook] } as never);
  try {
    const write = () => api.create(ConfigMap, { metadata: { namespace: 'default', generateName: 'blocked-' } });
    await eventually('a write fails', async () => (await write().catch(() => undefined)) === undefined);
    const named = expect.stringContaining('gone blocks writes of configmaps');
    expect(await cluster.orrery('status', '--check', '--all=false')).toMatchObject({ exitCode: 0, stderr: named });
    expect(await cluster.orrery('status', '--check')).toMatchObject({ exitCode: 1, stderr: named });
    expect(succeeded(await cluster.orrery('why')).match(/gone blocks writes/g)).toHaveLength(1);
  } finally {
    await api.delete(ValidatingWebhookConfiguration, key).finally(() => api.close());
  }
  expect(await cluster.orrery('status', '--check')).toMatchObject({ exitCode: 0, stderr: '' });
});

describe('a wait that reaches its deadline [long]', () => {
  it('orrery start says what the service waits for', async () => {
    for (const instance of ['apiserver-1', 'storage-1']) succeeded(await cluster.orrery('stop', instance));
    const { exitCode, stderr } = await cluster.orrery('start', 'apiserver-1', '--timeout', '1s');
    expect(exitCode).toBe(1);
    expect(stderr).toMatch(/timed out after 1 s waiting for "start apiserver-1".*\n( .*\n)* +apiserver-1: /);
    succeeded(await cluster.orrery('start', 'storage-1'));
    await untilHealthy();
  });

  it('orrery up says what it waited for, and leaves nothing running', async () => {
    const stuck = new CommandLineCluster();
    try {
      const plugin = join(stuck.data, '..', `${basename(stuck.data)}.mjs`);
      writeFileSync(plugin, 'await new Promise(() => {});');
      const failure = stuck
        .up('--bus', 'memory', '--scheduler-plugin', `Stuck=${plugin}`, '--timeout', '3s')
        .finally(() => rmSync(plugin));
      await expect(failure).rejects.toThrow(/timed out after 3 s waiting for the cluster to be ready\n +\S+/);
      expect((await stuck.orrery('status')).stderr).toContain('no cluster is listening');
    } finally {
      await stuck.remove();
    }
  });
});

it('a restored storage skips a billion revisions, or else those in the registry log, which down and up keep [long]', async () => {
  const revision = async () => (await rows()).find(({ instance }) => instance === 'storage-1')?.revision ?? 0;
  const backup = join(cluster.data, 'backup.db');
  succeeded(await cluster.orrery('storage', 'backup', backup));
  const restore = async (...options: string[]) => {
    await cluster.down();
    rmSync(join(cluster.data, 'services/storage-1'), { recursive: true });
    succeeded(await cluster.orrery('storage', 'restore', backup, ...options));
    await up();
  };
  await restore();
  await eventually('the log is there', async () => ((await broker()).revision ?? 0) > 1_000_000_000);
  await restore('--bump-revision', '0');
  await eventually('the revisions are skipped', async () => (await revision()) > 1_000_000_000);
});

it('down and up bring back a cluster whose broker cannot start on its data [long]', async () => {
  await cluster.down();
  const store = join(cluster.data, 'nats/jetstream');
  rmSync(store, { recursive: true });
  mkdirSync(store);
  writeFileSync(join(store, 'jetstream'), 'no folder');
  await up();
  await untilHealthy();
});
