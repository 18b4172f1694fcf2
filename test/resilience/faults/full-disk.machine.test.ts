/** @ordered */
import { execFileSync } from 'node:child_process';
import { appendFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { ConfigMap, Deployment } from '@orrery/api/objects';
import { HttpApiClient, readKubeconfig } from '@orrery/client';
import type { UnitStatus } from '@orrery/cluster/basics';
import { SystemTimers } from '@orrery/runtime';
import { deployment } from '../../support/deployment.fixture.ts';
import { eventually } from '../../support/eventually.ts';
import { CommandLineCluster, succeeded } from '../../support/orrery-command.ts';

const diskBytes = 96 * 1024 * 1024;
/** The API works without space in these. */
const dispensable = ['logs', 'run', 'snapshots', 'services'];
/** Each is a file system of its own, within that of the data directory. */
const directories = [...dispensable, 'services/storage-1', 'nats'];

describe.each(['--bus=memory', '--bus=nats', '--processes'])('a cluster with %s [1 of modes]', (mode) => {
  const cluster = new CommandLineCluster();
  const path = (...names: string[]) => join(cluster.data, ...names);
  const log = path('logs', mode === '--processes' ? 'controller-manager-1.log' : 'orrery.log');
  const acknowledged: string[] = [];
  let attempts = 0;
  let api: HttpApiClient;

  beforeAll(async () => {
    mount(cluster.data);
    // A directory that is not empty is accepted only once it is a cluster's.
    await cluster.up('--containers=simulated', '--bus=memory');
    await cluster.down();
    for (const directory of directories) mount(path(directory));
    await cluster.up('--containers=simulated', '--scheduler-port=0', '--controller-manager-port=0', '--bus=nats', mode);
    api = new HttpApiClient(readKubeconfig(readFileSync(path('kubeconfig'), 'utf8')), new SystemTimers(), {
      attemptsMax: 1,
    });
  });

  afterAll(async () => {
    api?.close();
    await cluster.orrery('down');
    execFileSync('umount', ['--lazy', cluster.data]);
    rmSync(cluster.data, { recursive: true });
  });

  async function write(): Promise<boolean> {
    const name = `note-${attempts++}`;
    await api.create(ConfigMap, { metadata: { namespace: 'default', name }, data: { text: 'a'.repeat(500_000) } });
    acknowledged.push(name);
    return true;
  }

  async function whileFull(full: readonly string[], during: () => Promise<void>): Promise<void> {
    for (const directory of full)
      expect(() => writeFileSync(path(directory, 'filler'), Buffer.alloc(diskBytes + 1))).toThrow('ENOSPC');
    try {
      const { exitCode, stdout } = await cluster.orrery('status', '--check', '--json');
      const disks = (JSON.parse(stdout) as UnitStatus[]).filter(({ service }) => service === 'disk');
      // NATS frees space by itself, when it discards its data.
      for (const directory of full.filter((one) => one !== 'nats'))
        expect(disks.map(({ message }) => message)).toContain(`the disk is full; free space in ${path(directory)}`);
      expect(exitCode).toBe(1);
      await during();
    } finally {
      for (const directory of full) rmSync(path(directory, 'filler'));
    }
  }

  async function expectToHeal(name: string): Promise<void> {
    await eventually('writes succeed', write);
    await eventually('all is healthy', async () => Boolean(succeeded(await cluster.orrery('status', '--check'))));
    await api.create(Deployment, deployment(name, 1));
    const key = { namespace: 'default', name };
    await eventually('a pod runs', async () => (await api.get(Deployment, key))?.status.readyReplicas === 1);
    await eventually('the history has it', async () =>
      Boolean(succeeded(await cluster.orrery('why', `deploy/${name}`))),
    );
    for (const name of acknowledged) expect(await api.get(ConfigMap, { ...key, name })).toBeDefined();
  }

  async function restart(instance: string): Promise<void> {
    for (const verb of ['stop', 'start']) succeeded(await cluster.orrery(verb, instance));
  }

  it('takes writes and restarts services without space for logs, records and history [long]', async () => {
    await whileFull(dispensable, async () => {
      // A file's last block has room for a few more lines.
      expect(() => appendFileSync(log, '\n'.repeat(100_000))).toThrow('ENOSPC');
      for (const instance of ['controller-manager-1', 'recorder-1']) await restart(instance);
      await write();
    });
    await expectToHeal('first');
    await restart('controller-manager-1');
    expect(readFileSync(log, 'utf8')).toContain('log lines dropped');
  });

  it('rejects writes while everything is full, and loses none that it has acknowledged', async () => {
    await whileFull(['.', ...directories], () =>
      eventually('writes fail', async () => !(await write().catch(() => false))),
    );
    await expectToHeal('second');
  });
});

function mount(directory: string): void {
  mkdirSync(directory, { recursive: true });
  execFileSync('mount', ['-t', 'tmpfs', '-o', `size=${diskBytes},mode=700`, 'tmpfs', directory]);
}
