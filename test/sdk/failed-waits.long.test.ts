import { execFile } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { runInThisContext } from 'node:vm';
import { afterEach, beforeEach, describe, expect, it, jest } from '@jest/globals';
import { ConfigMap, Deployment, Pod, resourceType, Secret } from '@orrery/api';
import { startCluster, type TestCluster, testReconciler } from '@orrery/testing';
import { knownBugs } from './known-bugs.ts';
import { keyNamed } from './shop.fixture.ts';

/** Jest gives this file a copy; the bundled packages read the real one. */
const env: NodeJS.ProcessEnv = runInThisContext('process.env');
const controlPlane = ['storage', 'apiserver'] as const;
const deployment = (name: string, secret: string) => `
apiVersion: apps/v1
kind: Deployment
metadata: { name: ${name} }
spec:
  selector: { matchLabels: { app: ${name} } }
  template:
    metadata: { labels: { app: ${name} } }
    spec: { containers: [{ name: main, image: web, envFrom: [{ secretRef: { name: ${secret} } }] }] }
`;
const failureOf = (wait: Promise<unknown>) =>
  wait.then(
    () => Promise.reject(new Error('the wait has not failed')),
    (error: Error) => error,
  );
const never = () => false;

/** The next text on standard error that has `word`; nothing is printed meanwhile. */
function printed(word: string): Promise<string> {
  return new Promise((resolve) => {
    jest.spyOn(process.stderr, 'write').mockImplementation((text) => {
      if (String(text).includes(word)) resolve(String(text));
      return true;
    });
  });
}

afterEach(() => {
  jest.restoreAllMocks();
  delete env.ORRERY_KEEP_CLUSTER;
});

describe('a wait that fails in virtual time', () => {
  let cluster: TestCluster;
  beforeEach(async () => {
    cluster = await startCluster({ patience: '10s' });
    await cluster.apply([deployment('web', 'absent'), deployment('other', 'unrelated')]);
  });
  afterEach(() => cluster.close());

  it("names the test's line, the object, its state, what it owns and their warnings", async () => {
    const error = await failureOf(cluster.waitFor(Deployment, keyNamed('web'), (d) => d?.status.readyReplicas === 1));
    const lines = readFileSync(import.meta.filename, 'utf8').split('\n');
    const place = `failed-waits.long.test.ts:${lines.findIndex((line) => line.includes('d?.status.readyReplicas')) + 1}:`;
    const [headline, caller, sentence] = error.message.split('\n');
    expect(error.name).toBe('ConditionNotMetError');
    expect(headline).toBe('condition not met within 10000 ms of virtual time: waitFor Deployment default/web');
    expect(sentence).toMatch(/^Deployment web .*Secret absent does not exist/);
    expect(String(await cluster.why(Deployment, keyNamed('web'))).split('\n')[0]).toBe(sentence);
    expect(caller).toContain(place);
    expect(error.stack?.split('\n    at ')[1]).toContain(place);
    expect(error.message).toContain('unavailableReplicas: 1');
    expect(error.message).toMatch(/owns:\n {2}ReplicaSet .*\n {2}Pod default\/web-\S+: Pending; .*container main/);
    expect(error.message).toMatch(/warnings:\n {2}Pod default\/web-\S+: Failed: .*secret "absent" not found/);
    expect(error.message).not.toMatch(/unrelated|managedFields/);
  });

  it('lists the objects of waitForAll', async () => {
    const { message } = await failureOf(cluster.waitForAll(Pod, never, { timeout: '1s' }));
    expect(message).toContain('within 1000 ms of virtual time: waitForAll Pod');
    expect(message).toMatch(/last state \(2\):\n {2}Pod .*container main/);
    expect(message).toMatch(/^Pod other-.*Secret unrelated does not exist/m);
    expect(message).toMatch(/warnings:[\s\S]*"unrelated" not found/);
  });

  it('lists what exists in the place of a missing object', async () => {
    const { message } = await failureOf(cluster.waitFor(Deployment, keyNamed('wbe'), Boolean, { timeout: 0 }));
    expect(message).toMatch(/not found\nexisting deployments:\n( {2}default\/(web|other)\n){2}warnings in the cluster/);
  });

  it("shows the last state of a deleted object, without a Secret's values", async () => {
    await cluster.api.create(Secret, { metadata: keyNamed('login'), stringData: { password: 'hunter2' } });
    await cluster.api.delete(Secret, keyNamed('login'));
    const { message } = await failureOf(cluster.waitFor(Secret, keyNamed('login'), Boolean, { timeout: 0 }));
    expect(message).toMatch(/before it was deleted:[\s\S]*password/);
    expect(message).not.toContain(btoa('hunter2'));
  });

  it('says that a kind is not served, and later waits still work', async () => {
    const { message } = await failureOf(cluster.waitForAll(resourceType('example.org', 'v1', 'gears'), never));
    expect(message).toMatch(/waitForAll gears.example.org[\s\S]*could not find the requested resource/);
    expect(await cluster.waitFor(ConfigMap, keyNamed('kube-root-ca.crt'), Boolean)).toBeDefined();
  });

  it('ends at its own timeout beside a longer wait', async () => {
    const start = cluster.time.monotonic();
    const endOf = (timeout: string) =>
      failureOf(cluster.waitForAll(Pod, never, { timeout })).then(() => cluster.time.monotonic() - start);
    const [long, short] = await Promise.all([endOf('9s'), endOf('2s')]);
    expect(short).toBeLessThanOrEqual(2000);
    expect(long).toBeGreaterThan(7000);
  });

  it.each([
    [['web', never], 'takes a key'],
    [[keyNamed('web')], 'must be a function'],
    [[keyNamed('web'), never, { timeout: 'soon' }], 'timeout must be a duration'],
    [[keyNamed('web'), never, { timeoutMs: 1 }], 'has no option "timeoutMs"'],
  ])('is refused at once with the arguments %j', async (given: unknown[], message) => {
    await expect(Reflect.apply(cluster.waitFor, cluster, [Pod, ...given])).rejects.toThrow(message);
  });

  it("quotes a crashed container's last line, as the control API does", async () => {
    const containers = [{ name: 'main', image: 'web', command: ['sh', '-c', 'echo no database; exit 3'] }];
    await cluster.api.create(Pod, { metadata: keyNamed('crashing'), spec: { containers, restartPolicy: 'Never' } });
    const sentence = (await failureOf(cluster.waitFor(Pod, keyNamed('crashing'), never))).message.split('\n')[2];
    expect(sentence).toMatch(/code 3.*"no database"/);
    const { body } = await cluster.raw.post('/apis/control.orrery.dev/v1/diagnoses', {});
    expect(body.status).toMatchObject({ count: 3, text: expect.stringContaining(`default: ${sentence}`) });
  });

  it('lists a wait that is too young to be a problem', async () => {
    await cluster.api.create(ConfigMap, { metadata: { ...keyNamed('held'), finalizers: ['example.org/cleanup'] } });
    await cluster.api.delete(ConfigMap, keyNamed('held'));
    expect((await cluster.problems()).text).toMatch(/in progress:\n {2}default: ConfigMap held .*example.org\/cleanup/);
  });

  it('names a stopped service, and lets no time pass even if the API server is silent', async () => {
    await cluster.stop('scheduler-1');
    await cluster.api.create(Pod, { metadata: keyNamed('late'), spec: { containers: [{ name: 'a', image: 'a' }] } });
    await cluster.waitFor(Pod, keyNamed('late'), Boolean);
    const fault = await cluster.chaos.inject({ kind: 'cut', service: 'apiserver' });
    const before = cluster.time.now();
    const { message } = await failureOf(cluster.waitFor(Pod, keyNamed('late'), never, { timeout: 0 }));
    expect(message).toMatch(/^Pod late .*scheduler is stopped/m);
    expect(cluster.time.now()).toBe(before);
    await fault.end();
  });

  it('needs no API server for its report', async () => {
    await cluster.crash('apiserver-1');
    const { message } = await failureOf(cluster.waitFor(Deployment, keyNamed('web'), never, { timeout: '1s' }));
    expect(message).toContain('secret "absent" not found');
    expect(message).toContain('Secret absent does not exist');
  });
});

describe('a wait in real time', () => {
  it('fails at its timeout with the same report, and is reported where the cluster closes first', async () => {
    const cluster = await startCluster({ time: 'real', services: controlPlane });
    try {
      await cluster.api.create(ConfigMap, { metadata: keyNamed('colours'), data: { sky: 'blue' } });
      await cluster.waitFor(ConfigMap, keyNamed('colours'), Boolean);
      const { message } = await failureOf(cluster.waitFor(ConfigMap, keyNamed('colours'), never, { timeout: 20 }));
      expect(message).toMatch(/20 ms of real time: waitFor ConfigMap default\/colours[\s\S]*sky: 'blue'/);

      const report = printed('when the cluster was closed');
      void cluster.waitFor(ConfigMap, keyNamed('colours'), never);
      await cluster.close();
      expect(await report).toMatch(/failed-waits.long.test.ts[\s\S]*sky: 'blue'/);
    } finally {
      await cluster.close();
    }
  });
});

describe('ORRERY_KEEP_CLUSTER [needs kubectl]', () => {
  const kubeconfigIn = (text: string) => /KUBECONFIG ?= ?'?([^'\n]+)/.exec(text)?.[1] ?? '';
  const kubectl = async (file: string, ...args: string[]) =>
    (await promisify(execFile)('kubectl', ['--kubeconfig', file, '--cache-dir', dirname(file), ...args])).stdout;

  it('keeps the cluster of a failed wait open for kubectl, also past the end of its test', async () => {
    env.ORRERY_KEEP_CLUSTER = 'failed';
    const report = printed('KUBECONFIG');
    const cluster = await startCluster({ patience: '5s' });
    await cluster.apply(deployment('web', 'absent'));
    const failure = failureOf(cluster.waitFor(Deployment, keyNamed('web'), never));
    const file = kubeconfigIn(await report);
    try {
      expect(await report).toContain('waitFor Deployment default/web');
      await cluster.close();
      expect(await kubectl(file, 'get', 'pods')).toContain('CreateContainerConfigError');
    } finally {
      rmSync(file);
    }
    expect((await failure).name).toBe('ConditionNotMetError');
    expect(existsSync(dirname(file))).toBe(false);
    await cluster.close();
  });

  it('keeps the cluster in which testReconciler has found a bug', async () => {
    env.ORRERY_KEEP_CLUSTER = '1';
    const report = printed('KUBECONFIG');
    const { reconciler, test } = knownBugs['takes the first of two objects as a sign of both'];
    const failure = failureOf(testReconciler(reconciler(true), { ...test, replay: 'kill-after-write' }));
    const file = kubeconfigIn(await report);
    try {
      expect(await kubectl(file, 'get', 'notes,secrets,configmaps', '-o', 'name')).toBe(
        'note.example.org/a\nsecret/a\n',
      );
    } finally {
      rmSync(file);
    }
    expect(await report).toContain((await failure).message);
  });

  it('keeps a cluster without a failure only with "always"', async () => {
    env.ORRERY_KEEP_CLUSTER = 'failed';
    await (await startCluster({ services: controlPlane })).close();
    env.ORRERY_KEEP_CLUSTER = 'always';
    const report = printed('KUBECONFIG');
    const closed = (await startCluster({ services: controlPlane })).close();
    const file = kubeconfigIn(await report);
    try {
      expect(await kubectl(file, 'get', 'namespace', 'default')).toContain('Active');
    } finally {
      rmSync(file);
    }
    await closed;
  });

  it('is refused with another value', async () => {
    env.ORRERY_KEEP_CLUSTER = 'maybe';
    await expect(startCluster()).rejects.toThrow('"failed" or "always", not "maybe"');
  });
});
