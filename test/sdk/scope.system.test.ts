import { describe, expect, it } from '@jest/globals';
import { ConfigMap, Event, keyOf, Namespace, Node, Secret } from '@orrery/api';
import { may, type SyncContext, select, watch } from '@orrery/controller';
import { defineKind, manifestsOf, type Operator, Webhook } from '@orrery/operator';
import { operatorService } from '@orrery/operator/nest';
import { testReconciler } from '@orrery/testing';
import { Note } from './known-bugs.ts';
import { notesOperator, OperatorBed } from './operator-bed.ts';
import { keyNamed } from './shop.fixture.ts';

const bed = new OperatorBed();
const notes = (namespace?: string) => Note.client(bed.cluster.api, namespace);
const child = (name = 'a', namespace = 'default') => bed.cluster.api.get(ConfigMap, { namespace, name });
const label = (labels: object | null) => ({ type: 'merge', body: { metadata: { labels } } }) as const;
const OurMaps = select(ConfigMap, { labelSelector: 'by=notes,!spared' });
const copying = {
  async sync({ spec }: Note, { apply, setStatus }: SyncContext<Note>) {
    if (spec.text !== '') await apply(ConfigMap, { data: spec });
    setStatus({ done: spec.text });
  },
};

function rulesOf(operator: Operator): string[] {
  return manifestsOf(operator).flatMap(({ object }) =>
    ((Reflect.get(object, 'rules') ?? []) as { resources: string[]; verbs: string[] }[]).map(
      ({ resources, verbs }) => `${object.metadata.namespace ?? '*'} ${resources} ${verbs}`,
    ),
  );
}

describe('an operator with namespaces', () => {
  const scope = { namespaces: ['east', 'west'] };

  it('works in each of them without waiting for the others, and nowhere else', async () => {
    await bed.deploy(notesOperator({ owns: [ConfigMap] }, copying, scope));
    for (const namespace of ['east', 'west', 'default']) await bed.after(notes(namespace).create('a', { text: 'one' }));
    await bed.after(notes('east').patch('a', { text: 'two' }));
    const children = await Promise.all(['east', 'west', 'default'].map((namespace) => child('a', namespace)));
    expect(children.map((one) => one?.data?.text)).toEqual(['two', 'one', undefined]);
    await bed.cluster.time.advance('10s');
    expect(bed.complaints).toEqual([]);
  });

  it('has Roles, and a ClusterRole only for what is cluster-scoped', () => {
    const Mall = defineKind({ group: 'example.org', kind: 'Mall', namespaced: false, spec: {} });
    const options = { for: Mall as never, owns: [Secret], rights: [may('get', Node), may('get', ConfigMap)] };
    expect(rulesOf(notesOperator(options, copying, { namespaces: ['east'] }))).toEqual([
      '* malls list,watch',
      '* malls/status update',
      '* malls/finalizers update',
      '* nodes get',
      'notes leases create',
      'notes leases get,update',
      'east secrets create,list,patch,watch',
      'east configmaps get',
      'default events create,patch',
    ]);
  });

  it('admits only their requests', async () => {
    @Webhook({ for: ConfigMap })
    class Refusal {
      validate() {
        throw new Error('not here');
      }
    }
    await bed.deploy(notesOperator({}, copying, { ...scope, webhooks: [Refusal] }));
    const create = (namespace: string) =>
      bed.after(bed.cluster.api.create(ConfigMap, { metadata: { namespace, name: 'a' } }));
    await expect(create('east')).rejects.toThrow('not here');
    await create('default');
  });

  it('is tested with those permissions', async () => {
    const sync = async (_: Note, { api }: SyncContext<Note>) => void (await api.get(Secret, keyNamed('key')));
    const steps = [{ name: 'create', act: (api: never) => Note.client(api, 'east').create('a', { text: 'one' }) }];
    await expect(
      testReconciler(notesOperator({ rights: [may('get', Secret)] }, { sync }, scope), {
        cluster: { services: ['storage', 'apiserver'] },
        steps,
      }),
    ).rejects.toThrow(/lacks a right[\s\S]*in the namespace "default"/);
  });

  it('as a service reads nothing from the registry log, and may read no other namespace [needs nats-server]', async () => {
    const reads: string[] = [];
    const sync = async (note: Note, context: SyncContext<Note>) => {
      await context.api.list(ConfigMap, { namespace: 'default' }).catch((error) => reads.push(error.status.reason));
      await copying.sync(note, context);
    };
    const service = operatorService(notesOperator({ owns: [OurMaps] }, { sync }, scope));
    expect(service.follows).toEqual([]);
    const cluster = await bed.start({ bus: 'nats', time: 'real', skipIdle: undefined, moreServices: [service] });
    await cluster.api.create(Namespace, { metadata: { name: 'west' } });
    await notes('west').create('a', { text: 'one' });
    await cluster.waitFor(Note, { namespace: 'west', name: 'a' }, (note) => note?.status?.done === 'one');
    expect([(await child('a', 'west'))?.metadata.labels, reads[0]]).toEqual([{ by: 'notes' }, 'Forbidden']);
  }, 60_000);
});

describe('children with a selector', () => {
  it('get its labels, also back, and nothing else is cached', async () => {
    let cached: string[] = [];
    const sync = (note: Note, context: SyncContext<Note>) => {
      cached = context
        .cached(ConfigMap)
        .list()
        .map(({ metadata }) => metadata.name);
      return copying.sync(note, context);
    };
    await bed.deploy(notesOperator({ owns: [OurMaps], prune: true }, { sync }));
    await bed.after(bed.cluster.api.create(ConfigMap, { metadata: keyNamed('other') }));
    const { metadata } = await bed.after(
      notes()
        .create('a', { text: 'one' })
        .then(() => bed.cluster.time.sleep(500))
        .then(() => child()) as Promise<ConfigMap>,
    );
    await bed.after(bed.cluster.api.patch(ConfigMap, keyNamed('a'), label(null)));
    expect((await child())?.metadata).toMatchObject({ uid: metadata.uid, labels: { by: 'notes' } });
    expect(cached).toEqual(['a']);
    await bed.after(notes().patch('a', { text: '' }));
    expect([await child(), bed.complaints]).toEqual([undefined, []]);
  });

  it("never replace somebody else's object that the cache lacks, and come soon after it has gone [long]", async () => {
    await bed.deploy(notesOperator({ owns: [OurMaps] }, copying));
    await bed.after(bed.cluster.api.create(ConfigMap, { metadata: keyNamed('a'), data: { text: 'mine' } }));
    await bed.after(notes().create('a', { text: 'one' }));
    await bed.cluster.time.advance('12m');
    expect((await child())?.data).toEqual({ text: 'mine' });
    await bed.after(bed.cluster.api.delete(ConfigMap, keyNamed('a')));
    await bed.cluster.time.advance('30s');
    expect((await child())?.data).toEqual({ text: 'one' });
  });

  it.each([
    ['labels', OurMaps, { metadata: { labels: { spared: 'yes' } } }, 'do not match the selector'],
    ['fields', select(ConfigMap, { fieldSelector: 'metadata.name=b' }), {}, 'neither watched nor pruned'],
  ])('are an error if their %s contradict it', async (_, type, desired, message) => {
    await bed.deploy(
      notesOperator({ owns: [type] }, {
        sync: async (_, { apply }) => void (await apply(ConfigMap, desired)),
      } satisfies typeof copying),
    );
    await bed.after(notes().create('a', { text: 'one' }));
    expect(String(bed.complaints[0]?.error)).toContain(message);
  });
});

it('keeps only the metadata of a watched kind, and does not pass that off as the object', async () => {
  const Names = select(Secret, { metadataOnly: true });
  const seen: unknown[] = [];
  const sync = (note: Note, { cached }: SyncContext<Note>) => {
    seen.push(cached(Names).get(keyOf(note)));
    if (note.spec.text === 'whole') cached(Secret);
  };
  const cluster = await bed.start();
  await cluster.api.create(Secret, { metadata: keyNamed('a'), stringData: { key: '1' } });
  await bed.deploy(notesOperator({ watches: [watch(Names, (secret) => [keyOf(secret)])] }, { sync }));
  await bed.after(notes().create('a', { text: 'one' }));
  await bed.after(cluster.api.patch(Secret, keyNamed('a'), label({ turn: '2' })));
  const metadata = (more: object) => ({ apiVersion: 'v1', kind: 'Secret', metadata: expect.objectContaining(more) });
  expect(seen).toEqual([metadata({ name: 'a' }), metadata({ labels: { turn: '2' } })]);
  await bed.after(notes().patch('a', { text: 'whole' }));
  expect(String(bed.complaints[0]?.error)).toContain('only the metadata of secrets is cached');
});

it('reports an object that leaves the selection with its finalizer, and neither finalizes nor prunes it', async () => {
  const finalized: string[] = [];
  const finalize = ({ metadata }: Note) => void finalized.push(metadata.name);
  const operator = notesOperator(
    { for: select(Note, { labelSelector: '!paused' }), owns: [ConfigMap], prune: true },
    { ...copying, finalize },
  );
  await bed.deploy(operator);
  for (const name of ['a', 'b']) await bed.after(notes().create(name, { text: 'one' }));
  await bed.after(notes().delete('b'));
  await bed.after(bed.cluster.api.patch(Note, keyNamed('a'), label({ paused: 'yes' })));
  await bed.deploy(operator);
  expect(bed.complaints).toMatchObject([
    { message: 'object has left the selection with its finalizer', key: 'default/a', finalizer: 'example.org/note' },
    { message: 'objects outside the selection have the finalizer', count: 1, keys: ['default/a'] },
  ]);
  expect((await bed.cluster.api.list(Event)).items).toMatchObject([
    { reason: 'Deselected', involvedObject: { name: 'a' } },
  ]);
  expect([finalized, (await child())?.data]).toEqual([['b'], { text: 'one' }]);
});

it.each<[() => unknown, string]>([
  [() => select(Secret, { labelSelector: 'a in b' }), 'invalid selector'],
  [() => select(Secret, { labelSelector: { a: 'b' } as never }), 'as text'],
  [() => select(Secret, { labels: 'a' } as never), 'has no option "labels"'],
  [() => notesOperator({ for: select(Note, { metadataOnly: true }) as never }, copying), 'needs the whole objects'],
  [() => notesOperator({}, copying, { namespaces: [] }), 'at least one'],
  [() => notesOperator({}, copying, { namespaces: 'east' as never }), 'at least one'],
])('rejects the wrong scope %#', (declare, message) => {
  expect(declare).toThrow(message);
});
