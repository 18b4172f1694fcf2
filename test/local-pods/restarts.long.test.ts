import { closeSync, openSync, rmSync, writeFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from '@jest/globals';
import { Job, Lease, Pod } from '@orrery/api/objects';
import { eventually } from '../support/eventually.ts';
import { runModes, untilLogged } from './local-cluster.ts';
import { idle, isAlive, key, ProcessPods } from './process-pods.ts';

const modes = runModes('[needs unshare, nsenter, ip, mount, hostname]');

describe.each(modes)('restarts of local containers %s [1 of modes]', (_, runMode) => {
  const pods = new ProcessPods(runMode);
  const map = (image: string, script: string) => pods.cluster.mapImage(image, [pods.build(image, script)]);
  const logged = (name: string, text: string) => untilLogged(pods.cluster, name, new RegExp(text));
  const waitsFor = (name: string, text: string) =>
    pods.until(name, ({ state }) => state?.waiting?.message?.includes(text));
  const restarted = (name: string, count: number) =>
    pods.until(name, ({ restartCount, ready }) => restartCount === count && ready);

  const hold = (name: string) =>
    pods.cluster.api.create(Lease, { metadata: key(name), spec: { holderIdentity: `${name}_id` } });
  const holderOf = async (name: string) => (await pods.cluster.api.get(Lease, key(name)))?.spec.holderIdentity;

  afterEach(async () => {
    await pods.cluster.clock.resume();
    for (const { metadata } of (await pods.cluster.api.list(Pod, { namespace: 'default' })).items) {
      await pods.cluster.api.delete(Pod, key(metadata.name));
      await pods.gone(metadata.name);
    }
  });

  it('follow each rebuild gracefully and without backoff, even out of a crash loop', async () => {
    await map('app', 'exit 1');
    await pods.create('app', { image: 'app:v1' });
    await waitsFor('app', 'back-off');
    // No backoff ends while the clock is paused.
    await pods.cluster.clock.pause();
    for (const build of [1, 2, 3]) {
      pods.build('app', `trap 'printf ${build} >>"$OUT/exits"; exit' TERM; echo build ${build}; ${idle}`);
      await logged('app', `build ${build}`);
    }
    expect(pods.read('exits')).toBe('12');
  });

  it('wait for a binary that is missing or half written', async () => {
    await map('late', idle);
    const pid = await pods.start('old', { image: 'late' });
    const path = join(pods.directory, 'late');
    rmSync(path);
    await pods.create('new', { image: 'late' }, { restartPolicy: 'Never' });
    await waitsFor('new', `${path} does not exist`);
    const file = openSync(path, 'w', 0o755);
    writeSync(file, '#!/bin/sh\n');
    if (process.platform === 'linux') await waitsFor('new', 'is still being written');
    expect(isAlive(pid)).toBe(true);
    writeSync(file, `echo whole; ${idle}`);
    closeSync(file);
    await Promise.all([logged('new', 'whole'), restarted('new', 0), restarted('old', 1)]);
  });

  it('follow a mapping, its script and its removal', async () => {
    await pods.create('web', { image: 'web' });
    await restarted('web', 0);
    await pods.cluster.mapImage('web', ['/bin/sh', pods.build('web.sh', `echo first; ${idle}`)]);
    await logged('web', 'first');
    pods.build('web.sh', `echo second; ${idle}`);
    await logged('web', 'second');
    const pid = pods.pidOf('web');
    await pods.cluster.unmapImage('web');
    await restarted('web', 3);
    await logged('web', 'simulated container');
    expect(isAlive(pid)).toBe(false);
  });

  it('release a Lease after a rebuild but not after a crash, and spare a Job', async () => {
    const { api } = pods.cluster;
    await map('manager', 'eval "$1"');
    const containers = [{ name: 'main', image: 'manager', args: ['until [ -e "$OUT/go" ]; do sleep 0.1; done'] }];
    await api.create(Job, {
      metadata: key('task'),
      spec: { backoffLimit: 0, template: { spec: { restartPolicy: 'OnFailure', containers } } },
    });
    await pods.cluster.waitFor(Job, key('task'), (job) => job?.status.ready === 1, { timeout: '60s' });
    for (const name of ['leader', 'leader-2']) await hold(name);
    const holders = async () => [await holderOf('leader'), await holderOf('leader-2')];

    process.kill(await pods.start('leader', { image: 'manager', args: [idle] }), 'SIGKILL');
    await restarted('leader', 1);
    expect(await holders()).toEqual(['leader_id', 'leader-2_id']);
    pods.build('manager', idle);
    await restarted('leader', 2);
    expect(await holders()).toEqual(['', 'leader-2_id']);
    writeFileSync(join(pods.directory, 'go'), '');
    await pods.cluster.waitFor(Job, key('task'), (job) => job?.status.succeeded === 1, { timeout: '60s' });
  });

  it('start a new process after a restore and in a fork, which terminates it when it closes', async () => {
    const before = await pods.start('kept', { args: [`trap 'printf x >>"$OUT/stops"; exit' TERM; ${idle}`] });
    await hold('kept');
    await pods.cluster.restore(await pods.cluster.snapshot());
    expect(isAlive(before)).toBe(false);
    await eventually('a new process runs', async () => isAlive(pods.pidOf('kept')));
    await restarted('kept', 0);
    expect(await holderOf('kept')).toBe('');
    const fork = await pods.cluster.fork();
    const forked = await untilLogged(fork, 'kept', /started/)
      .then(() => pods.pidOf('kept', fork))
      .finally(() => fork.close());
    expect([forked, pods.pidOf('kept')].map(isAlive)).toEqual([false, true]);
    expect(pods.read('stops')).toBe('xx');
  });

  it('keep the process when the kubelet crashes, and replace it when the runtime does', async () => {
    const pid = await pods.start('orphan', { args: [`trap '' TERM; ${idle}`] }, { terminationGracePeriodSeconds: 0 });
    await pods.cluster.crash('kubelet-node-1');
    await pods.cluster.start('kubelet-node-1');
    await pods.run('witness', { args: ['true'] });
    expect(pods.pidOf('orphan')).toBe(pid);
    await hold('orphan');
    await pods.cluster.crash('container-runtime-node-1');
    await eventually('the process has exited', async () => !isAlive(pid));
    await pods.cluster.start('container-runtime-node-1');
    await restarted('orphan', 1);
    expect(await holderOf('orphan')).toBe('orphan_id');
    expect(isAlive(pods.pidOf('orphan'))).toBe(true);
  });
});
