import { expect } from '@jest/globals';
import { ConfigMap, isConflict, type ObjectKey, Pod, Secret } from '@orrery/api';
import { type ApiClient, controllerReference, type Informers } from '@orrery/client';
import { done, may, Reconciler, type SyncContext, type SyncingReconciler } from '@orrery/controller';
import { defineKind, field, type ObjectOf, type ReconcilerSource } from '@orrery/operator';
import type { Fault, ReconcilerTest, Step } from '@orrery/testing';

export const Note = defineKind({
  group: 'example.org',
  kind: 'Note',
  spec: { text: field.string() },
  status: { done: field.string() },
});
export type Note = ObjectOf<typeof Note>;

/** A small operator with a bug that calm weather hides, and its twin without. */
export interface KnownBug {
  /** The fault that brings it out. */
  readonly fault: Fault;
  readonly reconciler: (isBuggy: boolean) => ReconcilerSource;
  readonly test: ReconcilerTest;
}

/** `make` is called for each life, so what it keeps is lost with the process. */
export function reconcilerOf(make: () => SyncingReconciler<Note>, cacheTimeout?: number): ReconcilerSource {
  @Reconciler({
    cacheTimeout,
    for: Note,
    owns: [ConfigMap, Secret],
    rights: [may('update', ConfigMap), may('patch', Note, 'status')],
  })
  class NoteReconciler {
    sync(_note: Note, _context: SyncContext<Note>): void {}
  }
  return () => Object.assign(new NoteReconciler(), make());
}

const key: ObjectKey = { namespace: 'default', name: 'a' };
const cluster = { services: ['storage', 'apiserver'] } as const;
/** Things outside of the cluster, by name. */
const buckets = new Set<string>();

const configMaps = async (api: ApiClient) => (await api.list(ConfigMap, { namespace: 'default' })).items;
const hasText = (text: string) => async (api: ApiClient) =>
  expect((await configMaps(api)).map(({ data }) => data?.text)).toEqual([text]);
const create = (text: string, check: Step['check'] = hasText(text)): Step => ({
  name: `create with "${text}"`,
  act: (api) => Note.client(api).create('a', { text }),
  check,
});
const change = (text: string): Step => ({
  name: `change to "${text}"`,
  act: (api) => Note.client(api).patch('a', { text }),
  check: hasText(text),
});
const hasPod = async (api: ApiClient) => (await api.get(Pod, key))?.status.phase === 'Running';
const remove: Step = { name: 'delete', act: (api) => Note.client(api).delete('a') };
const testOf = (...steps: Step[]): ReconcilerTest => ({ cluster, steps, setUp: () => buckets.clear() });
const generated = (note: Note) => ({
  metadata: { namespace: 'default', generateName: 'a-', ownerReferences: [controllerReference(note)] },
  data: note.spec,
});

async function repair(api: ApiClient, existing: readonly ConfigMap[], { spec }: Note): Promise<void> {
  for (const one of existing) if (one.data?.text !== spec.text) await api.update(ConfigMap, { ...one, data: spec });
}

export const knownBugs = {
  'takes the first of two objects as a sign of both': {
    fault: 'kill-after-write',
    test: testOf(create('one')),
    reconciler: (isBuggy) =>
      reconcilerOf(() => ({
        async sync(note, { apply, cached }) {
          if (isBuggy && cached(Secret).get(key)) return;
          await apply(Secret, {});
          await apply(ConfigMap, { data: note.spec });
        },
      })),
  },
  'makes up a password at each start': {
    fault: 'restart',
    test: testOf(create('one')),
    reconciler: (isBuggy) =>
      reconcilerOf(() => {
        let password: string | undefined;
        return {
          async sync(note, { api, apply, now }) {
            if (!isBuggy) password = (await configMaps(api))[0]?.data?.password;
            password ??= String(now());
            await apply(ConfigMap, { data: { ...note.spec, password } });
          },
        };
      }),
  },
  'makes something outside before it has stored the name': {
    fault: 'kill-before-write',
    test: testOf(create('one', () => buckets.size === 1)),
    reconciler: (isBuggy) =>
      reconcilerOf(() => ({
        sync(note, { setStatus, now }) {
          if (note.status?.done) return;
          const name = isBuggy ? `bucket-${now()}` : note.metadata.uid;
          buckets.add(name);
          setStatus({ done: name });
        },
      })),
  },
  'swallows an error': {
    fault: 'error',
    test: testOf(create('one'), change('two')),
    reconciler: (isBuggy) =>
      reconcilerOf(() => ({
        async sync(note, { apply, logger }) {
          await apply(ConfigMap, { data: note.spec }).catch((error: unknown) => {
            if (!isBuggy) throw error;
            logger.warn('not applied', { error });
          });
        },
      })),
  },
  'repeats a creation that may have happened': {
    fault: 'lost-answer',
    test: testOf(create('one')),
    reconciler: (isBuggy) =>
      reconcilerOf(() => ({
        async sync(note, { api }) {
          const existing = await configMaps(api);
          if (existing.length > 0) return repair(api, existing, note);
          const attempt = () => api.create(ConfigMap, generated(note));
          await (isBuggy ? attempt().catch(attempt) : attempt());
        },
      })),
  },
  'takes a conflict for the work of its other instance': {
    fault: 'conflict',
    test: testOf(create('one'), change('two')),
    reconciler: (isBuggy) =>
      reconcilerOf(() => ({
        async sync(note, { api, apply, setStatus }) {
          const [current] = await configMaps(api);
          if (isBuggy && note.status?.done === note.spec.text) return;
          if (current === undefined) await apply(ConfigMap, { data: note.spec });
          else {
            await api.update(ConfigMap, { ...current, data: note.spec }).catch((error: unknown) => {
              if (!isBuggy || !isConflict(error)) throw error;
            });
          }
          if (isBuggy)
            await api.patch(
              Note,
              key,
              { type: 'merge', body: { status: { done: note.spec.text } } },
              { subresource: 'status' },
            );
          else setStatus({ done: note.spec.text });
        },
      })),
  },
  'waits for its cache only briefly, and believes it that nothing exists': {
    fault: 'stale-cache',
    test: testOf(create('one')),
    reconciler: (isBuggy) =>
      reconcilerOf(
        () => ({
          async sync(note, { api, cached, setStatus }) {
            const existing = isBuggy ? cached(ConfigMap).ownedBy(note) : await configMaps(api);
            if (existing.length === 0) await api.create(ConfigMap, generated(note));
            await repair(api, existing, note);
            setStatus({ done: 'yes' });
          },
        }),
        5000,
      ),
  },
  'expects to see every generation': {
    fault: 'missed-states',
    test: testOf(create('one'), change('two'), change('three')),
    reconciler: (isBuggy) =>
      reconcilerOf(() => {
        let last: number | undefined;
        return {
          async sync({ metadata: { generation = 0 }, spec }, { apply }) {
            if (isBuggy && last !== undefined && generation !== last + 1) return;
            await apply(ConfigMap, { data: spec });
            last = generation;
          },
        };
      }),
  },
  'trusts that states never come back': {
    fault: 'repeated-events',
    test: testOf(create('one')),
    reconciler: (isBuggy) =>
      reconcilerOf(() => {
        let isFilled = false;
        return {
          async sync(note, { apply, setStatus }) {
            const isNew = note.status?.done === undefined;
            if (isNew) await apply(ConfigMap, { data: { text: 'empty' } });
            else if (!(isBuggy && isFilled)) await apply(ConfigMap, { data: note.spec });
            isFilled ||= !isNew;
            setStatus({ done: 'prepared' });
          },
        };
      }),
  },
  'cleans up without a finalizer': {
    fault: 'downtime',
    test: testOf(
      create('one', () => buckets.size === 1),
      { ...remove, check: () => buckets.size === 0 },
    ),
    reconciler: (isBuggy) => (isBuggy ? (informers) => new WatchfulReconciler(informers) : FinalizingReconciler),
  },
  'skips a generation that it has seen': {
    fault: 'drift',
    test: testOf(create('one'), change('two')),
    reconciler: (isBuggy) =>
      reconcilerOf(() => ({
        async sync({ metadata, spec, status }, { apply, setStatus }) {
          if (isBuggy && status?.done === String(metadata.generation)) return;
          await apply(ConfigMap, { data: spec });
          setStatus({ done: String(metadata.generation) });
        },
      })),
  },
  'remembers objects by name': {
    fault: 'recreate',
    test: {
      steps: [
        create('one', async (api) => {
          const note = await api.get(Note, key);
          return note?.status?.done === note?.metadata.uid;
        }),
      ],
      cluster: { nodes: 0 },
    },
    reconciler: (isBuggy) =>
      reconcilerOf(() => {
        const uids = new Map<string, string>();
        return {
          sync({ metadata: { name, uid } }, { setStatus }) {
            if (!isBuggy || !uids.has(name)) uids.set(name, uid);
            setStatus({ done: uids.get(name) ?? '' });
          },
        };
      }),
  },
  'does not replace a deleted pod': {
    fault: 'lost-pod',
    test: { steps: [create('one', hasPod)], replay: 'lost-pod' },
    reconciler: (isBuggy) => () => new PodReconciler(isBuggy),
  },
  'does not replace an evicted pod': {
    fault: 'lost-node',
    test: { steps: [create('one', hasPod)], cluster: { nodes: 2 }, replay: 'lost-node' },
    reconciler: (isBuggy) => () => new PodReconciler(isBuggy),
  },
} satisfies Record<string, KnownBug>;

@Reconciler({ for: Note, owns: [Pod] })
class PodReconciler {
  constructor(private readonly isBuggy: boolean) {}

  async sync(note: Note, { apply, setStatus }: SyncContext<Note>) {
    if (this.isBuggy && note.status?.done) return;
    await apply(Pod, { spec: { containers: [{ name: 'web', image: 'web' }] } });
    setStatus({ done: 'yes' });
  }
}

@Reconciler({ for: Note })
class WatchfulReconciler {
  constructor(private readonly informers: Informers) {}

  async reconcile(key: ObjectKey) {
    if (this.informers.for(Note).lister.get(key)) buckets.add(key.name);
    else buckets.delete(key.name);
    return done();
  }
}

@Reconciler({ name: 'finalizing', for: Note })
class FinalizingReconciler {
  sync({ metadata }: Note): void {
    buckets.add(metadata.name);
  }

  finalize({ metadata }: Note): void {
    buckets.delete(metadata.name);
  }
}
