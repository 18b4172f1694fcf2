import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { ConfigMap, keyOf, type ObjectKey, Pod, Secret } from '@orrery/api/objects';
import { createInformers, type Informer, type Informers } from '@orrery/client';
import { done, type ReconcileContext, Reconciler, type SyncContext, watch } from '@orrery/controller';
import { type AdmissionRequest, defineOperator, Webhook } from '@orrery/operator';
import { startCluster, type TestCluster } from '@orrery/testing';
import { Note } from './known-bugs.ts';
import { keyNamed } from './shop.fixture.ts';

const directory = mkdtempSync(join(tmpdir(), 'orrery-plugin-'));
const plugin = `module.exports = class {
  name = 'Sorting';
  consider({ pod }) {
    pod.spec.tolerations.reverse();
    return { filter: ({ node }) => (node.status.conditions.reverse(), []) };
  }
};`;
let cluster: TestCluster;

beforeAll(async () => {
  const Sorting = join(directory, 'sorting.cjs');
  writeFileSync(Sorting, plugin);
  cluster = await startCluster({ patience: '20s', settings: { scheduler: { plugins: { Sorting } } } });
});
afterAll(async () => {
  await cluster.close();
  rmSync(directory, { recursive: true });
});

/** Writes to every part of a value, and so throws if one is frozen. */
function scribble<T>(value: T): T {
  if (typeof value !== 'object' || value === null) return value;
  for (const part of Object.values(value)) scribble(part);
  return Object.assign(value, { scribbled: 'yes' });
}

const create = (name: string) => cluster.api.create(ConfigMap, { metadata: keyNamed(name), data: { tea: 'green' } });

async function expectIntactCluster(): Promise<void> {
  const seen = [await cluster.api.list(ConfigMap), await cluster.waitForAll(ConfigMap, () => true)];
  expect(JSON.stringify(seen)).not.toContain('scribbled');
}

it("lets a wait's condition change objects, and returns them so", async () => {
  await create('awaited');
  const found = await cluster.waitFor(ConfigMap, keyNamed('awaited'), (object) => scribble(object) !== undefined);
  await cluster.waitForAll(ConfigMap, (objects) => scribble(objects).length > 0);
  expect(found?.data).toEqual({ tea: 'green', scribbled: 'yes' });
  await expectIntactCluster();
});

it('lets a client change what it has sent and received', async () => {
  const { api } = cluster;
  const stop = new AbortController();
  const { resourceVersion } = scribble(await api.list(ConfigMap)).metadata;
  const events = await api.watch(ConfigMap, { resourceVersion, signal: stop.signal });
  const draft = { apiVersion: 'v1', kind: 'ConfigMap', metadata: keyNamed('sent'), data: { tea: 'black' } };
  const created = await api.create(ConfigMap, draft);
  scribble([draft, created, await api.update(ConfigMap, created), await cluster.apply([draft])]);
  expect(scribble(await events[Symbol.asyncIterator]().next()).value.type).toBe('ADDED');
  stop.abort();
  await expectIntactCluster();
});

it.each(['cluster.informer', 'createInformers'])('lets the readers of %s change objects', async (source) => {
  const [listed, watched] = [`listed.${source.toLowerCase()}`, `watched.${source.toLowerCase()}`];
  await create(listed);
  const informers = createInformers(await cluster.connect(source));
  const informer: Informer<ConfigMap> =
    source === 'createInformers'
      ? informers.for(ConfigMap, { indexes: { kind: (object) => [scribble(object).kind] } })
      : await cluster.informer(ConfigMap);
  await cluster.settle(informers.start());
  const handled: unknown[] = [];
  informer.onChange((change) => handled.push(scribble(change).current?.metadata.name));
  await cluster.settle(informer.caughtUp((await create(watched)).metadata.resourceVersion));
  scribble([informer.lister.list(), informer.lister.get(keyNamed(watched))]);
  await cluster.settle(informers.stop());
  expect(handled).toEqual(expect.arrayContaining([listed, watched]));
  await expectIntactCluster();
});

it("runs a reconciler that changes a lister's object and updates it", async () => {
  @Reconciler({ for: Secret, watches: [watch(ConfigMap, (object) => [keyOf(scribble(object))])] })
  class StampingReconciler {
    constructor(private readonly informers: Informers) {}

    async reconcile(key: ObjectKey, { api }: ReconcileContext) {
      const secret = this.informers.for(Secret).lister.get(key);
      if (!secret || secret.metadata.labels || !this.informers.for(ConfigMap).lister.get(key)) return done();
      secret.metadata.labels = { stamped: 'yes' };
      await api.update(Secret, secret);
      return done();
    }
  }
  await cluster.run((informers) => new StampingReconciler(informers));
  await cluster.api.create(Secret, { metadata: keyNamed('letter') });
  await cluster.time.advance('1s');
  await create('letter');
  await cluster.waitFor(Secret, keyNamed('letter'), (secret) => secret?.metadata.labels?.stamped === 'yes');
  await expectIntactCluster();
});

it('lets sync and webhooks change their arguments', async () => {
  @Reconciler({ for: Note, owns: [ConfigMap] })
  class NoteReconciler {
    async sync(note: Note, { apply, cached, setStatus }: SyncContext<Note>) {
      scribble([note, cached(ConfigMap).list(), await apply(ConfigMap, {})]);
      setStatus({ done: note.spec.text });
    }
  }
  @Webhook({ for: Note })
  class NoteWebhook {
    validate(note: Note, { old, user }: AdmissionRequest<Note>) {
      scribble([note, old, user]);
    }
  }
  await cluster.install(defineOperator({ name: 'notes', reconcilers: [NoteReconciler], webhooks: [NoteWebhook] }));
  await cluster.run(() => new NoteReconciler());
  await Note.client(cluster.api).create('memo', { text: 'one' });
  await Note.client(cluster.api).patch('memo', { text: 'two' });
  await cluster.waitFor(Note, keyNamed('memo'), (note) => note?.status?.done === 'two');
  await expectIntactCluster();
});

it('schedules with a plugin that changes pods and nodes', async () => {
  await cluster.settle(
    cluster.api.create(Pod, { metadata: keyNamed('web'), spec: { containers: [{ name: 'web', image: 'web' }] } }),
  );
  const pod = await cluster.waitFor(Pod, keyNamed('web'), (current) => current?.status.phase === 'Running');
  expect(pod?.spec.tolerations?.[0]?.key).toBe('node.kubernetes.io/not-ready');
});
