import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { ConfigMap, PersistentVolume, PersistentVolumeClaim, Pod, Secret, type Volume } from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';
import { eventually } from '../support/eventually.ts';
import { runModes, scriptPod, startLocalCluster, untilLogged } from './local-cluster.ts';

const key = (name: string) => ({ namespace: 'default', name });
const patiently = { timeout: '60s' };
/** Plain mode rewrites the paths in the environment. */
const mounted = { volumeMounts: [{ name: 'data', mountPath: '/data' }], env: [{ name: 'DATA', value: '/data' }] };
const prelude = `process.chdir(process.env.DATA); const read = (path) => fs.readFileSync(path, 'utf8').trim();`;
const shell = (name: string, script: string) => ({ name, image: 'busybox', command: ['sh', '-c', script], ...mounted });
const claim = (claimName: string) => ({ persistentVolumeClaim: { claimName } });
const listFiles = 'console.log(fs.readdirSync(".").join())';

const modes = runModes('[needs unshare, nsenter, ip, mount, hostname]');

describe.each(modes)('volumes of local pods %s [1 of modes]', (_, runMode) => {
  let cluster: TestCluster;
  let outside: string;

  beforeAll(async () => {
    outside = await mkdtemp(join(tmpdir(), 'orrery-outside-'));
    cluster = await startLocalCluster({ runMode, nodes: 1, volumeProvisioner: true });
  });

  afterAll(async () => {
    await cluster.close();
    await rm(outside, { recursive: true });
  });

  function create(
    name: string,
    source: Omit<Volume, 'name'>,
    script: string,
    spec: Partial<Pod['spec']> = {},
    container = {},
  ) {
    const volumes = [{ name: 'data', ...source }];
    return cluster.api.create(
      Pod,
      scriptPod(name, prelude + script, { ...mounted, ...container }, { restartPolicy: 'Never', volumes, ...spec }),
    );
  }

  function ended(name: string) {
    return cluster.waitFor(Pod, key(name), (pod) => /Succeeded|Failed/.test(pod?.status.phase ?? ''), patiently);
  }

  /** Runs a pod to its end, deletes it, and returns its log. */
  async function run(...args: Parameters<typeof create>): Promise<string> {
    const [name] = args;
    await create(...args);
    await ended(name);
    const log = await cluster.logs(key(name));
    await cluster.api.delete(Pod, key(name));
    await cluster.waitFor(Pod, key(name), (pod) => pod === undefined, patiently);
    return log.trim();
  }

  function createClaim(name: string, spec = {}) {
    return cluster.api.create(PersistentVolumeClaim, {
      metadata: key(name),
      spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } }, ...spec },
    });
  }

  it('projects files with their modes, and swaps ..data when a ConfigMap changes', async () => {
    const settings = await cluster.api.create(ConfigMap, { metadata: key('settings'), data: { color: 'red' } });
    await cluster.api.create(Secret, { metadata: key('login'), stringData: { password: 'open' } });
    const sources = [
      { configMap: { name: 'settings' } },
      { secret: { name: 'login', items: [{ key: 'password', path: 'login/password', mode: 0o400 }] } },
      { downwardAPI: { items: [{ path: 'name', fieldRef: { fieldPath: 'metadata.name' } }] } },
    ];
    await create(
      'projected',
      { projected: { sources } },
      `fs.watch('.', (_, name) => name === '..data' && console.log('now', read('color')));
      const show = (path) => read(path) + ':' + (fs.statSync(path).mode & 0o777).toString(8);
      console.log(['color', 'login/password', 'name'].map(show).join(' '));`,
    );
    await untilLogged(cluster, 'projected', /red:644 open:400 projected:644/);

    await cluster.api.update(ConfigMap, { ...settings, data: { color: 'blue' } });
    await cluster.clock.advance('1m');

    await untilLogged(cluster, 'projected', /now blue/);
  });

  it('mounts one key by subPath, and reports the termination message', async () => {
    await cluster.api.create(ConfigMap, { metadata: key('motto'), data: { motto: 'farewell' } });
    const env = Object.entries({ DATA: '.', FROM: '/etc/app/motto', TO: '/dev/termination-log' });
    await create(
      'last-words',
      { configMap: { name: 'motto' } },
      'fs.writeFileSync(process.env.TO, read(process.env.FROM))',
      {},
      {
        volumeMounts: [{ name: 'data', mountPath: '/etc/app/motto', subPath: 'motto' }],
        env: env.map(([name, value]) => ({ name, value })),
      },
    );

    expect((await ended('last-words'))?.status.containerStatuses?.[0]?.state?.terminated?.message).toBe('farewell');
  });

  it('shares an emptyDir with simulated init containers and sidecars', async () => {
    const initContainers = [
      shell('prepare', 'mkdir -p /data/out; echo hello > /data/in'),
      {
        ...shell(
          'echo',
          'until [ -f /data/out/call ]; do sleep 0.1; done; cat /data/out/call > /data/reply; exec sleep 1000',
        ),
        restartPolicy: 'Always',
      },
    ];
    const script = `fs.writeFileSync('draft', read('in') + ' again'); fs.renameSync('draft', 'out/call');
      setInterval(() => { if (fs.existsSync('reply') && read('reply')) { console.log(read('reply')); process.exit(); } }, 20)`;

    expect(await run('shared', { emptyDir: {} }, script, { initContainers, terminationGracePeriodSeconds: 0 })).toBe(
      'hello again',
    );
  });

  // The rest is the same in both modes, and only a plain process can tell where its volumes are on the host.
  if (runMode !== 'plain') return;

  it('keeps the emptyDir of a running pod whose image is mapped later', async () => {
    const spec = { restartPolicy: 'Always', initContainers: [shell('prepare', 'echo early > /data/in')] };
    await create('late', { emptyDir: {} }, 'console.log(read("in")); setInterval(() => {}, 1000)', spec, {
      image: 'late',
    });
    await cluster.waitFor(Pod, key('late'), (pod) => pod?.status.phase === 'Running', patiently);

    await cluster.mapImage('late', [process.execPath]);

    await untilLogged(cluster, 'late', /^early$/m);
  });

  it('keeps the data of a claim for the next pod and for a clone, and warns that snapshots lack it', async () => {
    await createClaim('kept');
    const initContainers = [shell('prepare', 'touch /data/simulated')];
    await run('writer', claim('kept'), 'fs.writeFileSync("local", "")', { initContainers });
    await createClaim('clone', { dataSource: { kind: 'PersistentVolumeClaim', name: 'kept' } });

    const logs = await Promise.all(['kept', 'clone'].map((name) => run(name, claim(name), listFiles)));

    expect(logs).toEqual(['local,simulated', 'local,simulated']);
    const control = '/apis/control.orrery.dev/v1';
    const saved = await cluster.raw.post(`${control}/snapshots`, { metadata: { name: 'before' } });
    const restored = await cluster.raw.post(`${control}/restores`, { spec: { snapshot: 'before' } });
    for (const { body } of [saved, restored])
      expect(body.status.warnings).toEqual([expect.stringContaining('a restore does not rewind it')]);
  });

  it("stores a hostPath in the node's directory, and follows no link out of it", async () => {
    mkdirSync(join(outside, 'private'));
    writeFileSync(join(outside, 'private/note'), 'of the host');
    const hostPath = { hostPath: { path: outside } };
    expect(await run('linker', hostPath, `fs.symlinkSync(${JSON.stringify(outside)}, 'link'); ${listFiles}`)).toBe(
      'link',
    );

    const initContainers = [shell('follow', 'cat /data/link/private/note > /data/copy; touch /data/link/new; true')];
    expect(await run('follower', hostPath, `${listFiles}; console.log(read('copy'))`, { initContainers })).toBe(
      'copy,link',
    );
    await create(
      'below',
      hostPath,
      '',
      {},
      { volumeMounts: [{ name: 'data', mountPath: '/data', subPath: 'link/made' }] },
    );
    const isRejected = (pod?: Pod) => /failed to prepare subPath/.test(JSON.stringify(pod?.status));
    await cluster.waitFor(Pod, key('below'), isRejected, patiently);

    expect(readdirSync(outside)).toEqual(['private']);
  });

  it("removes an emptyDir with its pod, and a claim's data with its PersistentVolume", async () => {
    await createClaim('brief');
    const script = `fs.mkdirSync('locked/inner', { recursive: true }); fs.chmodSync('locked', 0o500); console.log(process.cwd())`;
    const [scratch, data] = await Promise.all([
      run('scratch', { emptyDir: {} }, script),
      run('brief', claim('brief'), script),
    ]);
    expect(scratch).toMatch(/empty-dir.data$/);
    await eventually('the emptyDir is removed', async () => !existsSync(scratch));
    expect(existsSync(data)).toBe(true);

    await cluster.api.delete(PersistentVolumeClaim, key('brief'));
    await cluster.waitForAll(
      PersistentVolume,
      (all) => all.every(({ spec }) => spec.claimRef?.name !== 'brief'),
      patiently,
    );

    expect(existsSync(data)).toBe(false);
  });
});
