import { randomBytes } from 'node:crypto';
import { mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, describe, expect, it } from '@jest/globals';
import { ConfigMap, isEncrypted, Pod, Secret } from '@orrery/api/objects';
import { serviceUsers } from '@orrery/bus';
import { busServices } from '@orrery/cluster';
import { Reconciler } from '@orrery/controller';
import { type History, objectOf, openRecording, saveRecording } from '@orrery/history';
import { type TestCluster, type TestClusterOptions, testReconciler } from '@orrery/testing';
import { startQuietCluster } from '../support/quiet-cluster.ts';

const directory = mkdtempSync(join(tmpdir(), 'orrery-recorder-'));
const services = ['storage', 'apiserver'] as const;
/** Storage has compacted by then, so the log of the next cluster on its disk does not reach back. */
const compactionTime = '15m';
let cluster: TestCluster;
let seed = 0;

afterEach(() => cluster?.close());
afterAll(() => rmSync(directory, { recursive: true }));

async function start(options: TestClusterOptions = {}): Promise<void> {
  await cluster?.close();
  cluster = await startQuietCluster({ services, storage: 'orrery', seed: ++seed, ...options });
}

async function create(...names: string[]): Promise<number> {
  let revision = 0;
  for (const name of names) {
    const { metadata } = await cluster.api.create(ConfigMap, { metadata: { namespace: 'default', name } });
    revision = Number(metadata.resourceVersion);
  }
  return revision;
}

async function namesAt(history: History, revision: number): Promise<string[]> {
  return (await history.objectsAt(revision, { resource: 'configmaps', namespace: 'default' })).map(({ name }) => name);
}

const problems = () => cluster.log.lines.filter(({ message }) => message === 'cannot record history');

it('starts on first use, and has each write with its time and cause as soon as it is acknowledged', async () => {
  await start();
  const a = await create('a');
  const aTime = cluster.time.now();
  await cluster.time.advance('1m');
  expect(cluster.units).not.toContain('recorder-1');

  const history = await cluster.recording();
  const b = await create('b');

  expect(await history.span()).toMatchObject({ first: { revision: 1 }, last: { revision: b }, gaps: [] });
  expect([await namesAt(history, a), await namesAt(history, b)]).toEqual([['a'], ['a', 'b']]);
  expect(await history.changeAt(a)).toMatchObject({ type: 'ADDED', timeMs: aTime, cause: { user: 'system:admin' } });
  expect(await history.revisionAt(aTime)).toBe(a);
  await expect(history.objectsAt(b + 100)).rejects.toThrow(/is after the recording/);
  await expect(history.objectsAt(1.5)).rejects.toMatchObject({ reason: 'invalid' });
});

it('reads what a crash has lost again from the log, and is unavailable meanwhile', async () => {
  await start({ recorder: true });
  const history = await cluster.recording();
  await create('a');
  await cluster.time.advance('1m');
  await cluster.crash('recorder-1');
  const b = await create('b');
  await expect(history.span()).rejects.toMatchObject({ reason: 'unavailable' });

  await cluster.start('recorder-1');

  expect(await history.span()).toMatchObject({ first: { revision: 1 }, last: { revision: b }, gaps: [] });
  expect(await namesAt(history, b)).toEqual(['a', 'b']);
});

it('serves the past without an API server', async () => {
  await start({ recorder: true });
  const a = await create('a');
  await cluster.crash('apiserver-1');

  expect((await (await cluster.recording()).span()).last.revision).toBe(a);
});

it('reports a full disk once, lets the cluster go on, and resumes without a gap', async () => {
  await start({ recorder: true });
  const history = await cluster.recording();
  await history.span();
  cluster.disk('recorder-1').fillUp();
  await create('a');
  const data = { text: 'x'.repeat(300_000) };
  await cluster.api.create(ConfigMap, { metadata: { namespace: 'default', name: 'b' }, data });
  const c = await create('c');
  await cluster.time.advance('1m');
  expect(problems()).toMatchObject([{ fields: { problem: expect.stringContaining('the disk is full') } }]);

  cluster.disk('recorder-1').freeUp();
  await cluster.time.advance('1m');

  expect(await namesAt(history, c)).toEqual(['a', 'b', 'c']);
  expect((await history.span()).gaps).toEqual([]);
  expect(cluster.log.lines.filter(({ message }) => message === 'recording history again')).toHaveLength(1);
});

it('stays within its size while the objects are too large for it, says so, and resumes when they are gone', async () => {
  const bytesMax = 1_000_000;
  await start({ recorder: true, settings: { recorder: { bytesMax } } });
  const history = await cluster.recording();
  const names = Array.from({ length: 30 }, (_, at) => `large-${at}`);
  for (const name of names) {
    const binaryData = { noise: randomBytes(100_000).toString('base64') };
    await cluster.api.create(ConfigMap, { metadata: { namespace: 'default', name }, binaryData });
    await cluster.time.advance('10s');
    expect(cluster.disk('recorder-1').bytesUsed).toBeLessThan(1.1 * bytesMax);
  }
  expect(problems()).toMatchObject([{ fields: { problem: expect.stringContaining('raise --history-size') } }]);

  for (const name of names) await cluster.api.delete(ConfigMap, { namespace: 'default', name });
  await cluster.time.advance('61s');

  expect(await namesAt(history, await create('small'))).toEqual(['small']);
  expect((await history.span()).gaps).toHaveLength(1);
});

it('has a gap where the log has expired, and the right state on both sides', async () => {
  await start({ recorder: true });
  const a = await create('a');
  await (await cluster.recording()).span();
  await cluster.stop('recorder-1');
  const b = await create('b', 'c');
  await cluster.time.advance(compactionTime);
  await create('d');

  await start({ recorder: true, disks: cluster.disks });
  const history = await cluster.recording();
  const e = await create('e');

  expect((await history.span()).gaps).toMatchObject([{ after: { revision: a } }]);
  expect([await namesAt(history, a), await namesAt(history, e)]).toEqual([['a'], ['a', 'b', 'c', 'd', 'e']]);
  await expect(history.objectsAt(b)).rejects.toThrow(/is in a gap/);
});

it.each([
  ['fewer', []],
  ['more', ['x', 'y', 'z']],
])('starts afresh on a store with another past and %s revisions', async (_, names) => {
  await start({ recorder: true });
  await create('a', 'b');
  await (await cluster.recording()).span();
  const recorded = cluster.disk('recorder-1');

  await start({ disks: new Map([['recorder-1', recorded]]) });
  await create(...names);
  const history = await cluster.recording();

  expect(await namesAt(history, (await history.span()).last.revision)).toEqual(names);
  expect(await history.changes({ name: 'a', limit: 1 })).toEqual([]);
});

it('begins with ciphertext where the store is older than the log', async () => {
  const path = join(directory, 'encryption.json');
  const providers = [{ aesgcm: { keys: [{ name: 'key', secret: Buffer.alloc(32, 7).toString('base64') }] } }];
  const kind = { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'EncryptionConfiguration' };
  writeFileSync(path, JSON.stringify({ ...kind, resources: [{ resources: ['secrets'], providers }] }));
  const settings = { apiserver: { encryption: { path } } };
  const secret = (name: string) => cluster.api.create(Secret, { metadata: { namespace: 'default', name } });
  await start({ settings });
  await secret('old');
  const a = await create('a');
  await cluster.time.advance(compactionTime);

  await start({ settings, disks: cluster.disks });
  const history = await cluster.recording();
  await history.span();
  await secret('new');

  const { first, last } = await history.span();
  expect(first.revision).toBeGreaterThanOrEqual(a);
  const secrets = await history.objectsAt(last.revision, { resource: 'secrets' });
  expect(secrets.map(({ object }) => isEncrypted(object))).toEqual([true, true]);
  const [stored] = await history.objectsAt(first.revision, { name: 'a' });
  expect(stored && objectOf(stored)?.metadata.resourceVersion).toBe(String(a));
});

it('exports one private file with the same changes, and masked Secrets', async () => {
  await start();
  await cluster.api.create(Secret, { metadata: { namespace: 'default', name: 's' }, stringData: { key: 'hunter2' } });
  const a = await create('a');
  const [history, file] = [await cluster.recording(), join(directory, 'run.orrery')];

  await cluster.saveRecording(file);

  const saved = await openRecording(file);
  expect(await saved.span()).toEqual(await history.span());
  expect(await saved.changeAt(a)).toEqual(await history.changeAt(a));
  const secrets = (await saved.objectsAt(a, { resource: 'secrets' })).map(objectOf);
  expect(secrets).toMatchObject([{ data: { key: btoa('(masked)') } }]);
  if (process.platform !== 'win32') expect(statSync(file).mode & 0o777).toBe(0o600);
  await expect(cluster.saveRecording(join(file, 'below'))).rejects.toThrow(/cannot write the recording/);
  await expect(openRecording(join(directory, 'none'))).rejects.toThrow(/no such file/);
  await expect(openRecording(directory)).rejects.toThrow(/contains no Orrery recording/);
});

it('exports which environment variables have changed, but not their values', async () => {
  await start();
  const podWith = (name: string, password: string) => {
    const env = [
      { name: 'USER', value: 'jane' },
      { name: 'PASSWORD', value: password },
    ];
    return cluster.api.create(Pod, {
      metadata: { namespace: 'default', name },
      spec: { containers: [{ name, image: 'a', env }] },
    });
  };
  await cluster.apply('{apiVersion: v1, kind: ServiceAccount, metadata: {name: default}}');
  await podWith('a', 'hunter2');
  const revision = Number((await podWith('b', 'hunter3')).metadata.resourceVersion);
  const valuesIn = async (file: string) => {
    const pods = await (await openRecording(file)).objectsAt(revision, { resource: 'pods' });
    return pods.map((pod) => (objectOf(pod) as Pod).spec.containers[0]?.env?.map(({ value }) => value));
  };

  await cluster.saveRecording(join(directory, 'masked'));
  await saveRecording(await cluster.recording(), join(directory, 'kept'), { keepEnv: true });

  expect(await valuesIn(join(directory, 'masked'))).toEqual([
    ['(masked 1)', '(masked 2)'],
    ['(masked 1)', '(masked 3)'],
  ]);
  expect(await valuesIn(join(directory, 'kept'))).toEqual([
    ['jane', 'hunter2'],
    ['jane', 'hunter3'],
  ]);
});

describe('a failure saves the recording', () => {
  async function namesInFileOf(failing: Promise<unknown>): Promise<string[]> {
    const { stack = '' } = (await failing.catch((error: unknown) => error)) as Error;
    const saved = await openRecording(/orrery dashboard (.+)/.exec(stack)?.[1] ?? stack);
    return namesAt(saved, (await saved.span()).last.revision);
  }

  it('of a wait', async () => {
    await start({ recordingDirectory: join(directory, 'waits') });
    await create('a');

    expect(await namesInFileOf(cluster.waitForAll(ConfigMap, () => false, { timeout: '1s' }))).toEqual(['a']);
    expect(readdirSync(join(directory, 'waits'))).toHaveLength(1);
  });

  it('of an experiment', async () => {
    await start({ recordingDirectory: directory });
    const a = await create('a');

    const { verdict, recording = '' } = await cluster.chaos.run({
      metadata: { name: 'outage' },
      spec: {
        question: 'Can clients write while the only API server is cut off?',
        probes: [{ kind: 'writes', tolerate: '1s' }],
        faults: [{ kind: 'cut', service: 'apiserver', duration: '30s' }],
      },
    });

    expect(verdict).toBe('Failed');
    expect(await namesAt(await openRecording(recording), a)).toEqual(['a']);
  });

  it('of testReconciler', async () => {
    @Reconciler({ for: ConfigMap })
    class IdleReconciler {
      sync(): void {}
    }
    const metadata = { namespace: 'default', name: 'a' };

    const failing = testReconciler(IdleReconciler, {
      steps: [{ name: 'create', act: (api) => api.create(ConfigMap, { metadata }), check: () => false }],
      patience: '1s',
      cluster: { services },
      recordingDirectory: directory,
    });

    expect(await namesInFileOf(failing)).toEqual(['a']);
  });
});

it('lets only administrators query it, and only the recorder read snapshots', () => {
  const users = serviceUsers({ cluster: 'c', nodes: ['n'], password: String, services: busServices([]) });
  const publishers = (subject: string) =>
    users.filter(({ publish }) => publish.includes(subject)).map(({ name }) => name);

  expect(publishers('c.history').filter((name) => name !== 'dashboard')).toEqual(['orrery']);
  expect(publishers('c.snapshot')).toEqual(['recorder']);
});
