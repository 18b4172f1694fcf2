import { expect, it } from '@jest/globals';
import { ConfigMap } from '@orrery/api';
import { Reconciler, type SyncContext } from '@orrery/controller';
import { type ReconcilerTest, testReconciler } from '@orrery/testing';
import { printedFaultWarnings } from '../support/printed-fault-warnings.ts';
import { knownBugs, Note } from './known-bugs.ts';

const key = { namespace: 'default', name: 'a' };
const printed = printedFaultWarnings();

/** The finalizer makes it write to the Note before it copies anything. */
@Reconciler({ name: 'metadata-copier', for: Note, owns: [ConfigMap] })
class MetadataCopier {
  async sync({ metadata: { labels, annotations }, spec }: Note, { apply }: SyncContext<Note>) {
    await apply(ConfigMap, { metadata: { labels, annotations }, data: { text: spec.text } });
  }

  async finalize() {
    // The garbage collector deletes the ConfigMap.
  }
}

const copied = { labels: { tier: 'web' }, annotations: { owner: 'ada' } };
const copying: ReconcilerTest = {
  cluster: { nodes: 0, services: ['storage', 'apiserver'] },
  steps: [
    {
      name: 'create',
      act: (api) => api.create(Note, { metadata: { ...key, ...copied }, spec: { text: 'one' } }),
      check: async (api) => expect((await api.get(ConfigMap, key))?.metadata.annotations).toEqual(copied.annotations),
    },
  ],
};

it('a conflict changes nothing that a correct reconciler copies [long]', async () => {
  const { faults } = await testReconciler(MetadataCopier, { ...copying, replay: 'api-conflict' });
  expect(faults.conflict).toBeGreaterThan(0);
  expect(printed).toEqual([]);
});

it('takes any name of a fault, reports its id, and warns of a replay in which it never strikes', async () => {
  const report = await testReconciler(MetadataCopier, { ...copying, replay: 'lost-response', without: ['api-lost'] });
  expect(report).toEqual({ trials: ['calm', 'lost-answer'], faults: {}, warnings: printed });
  expect(printed).toEqual(['the faults of the replayed trial "lost-response" never struck, or were left out']);
});

it('warns of a fault in failOn that never strikes, unless the test skips it [long]', async () => {
  await testReconciler(MetadataCopier, {
    ...copying,
    mixes: 0,
    failOn: ['api-conflict', 'drift', 'lost-node', 'recreate'],
    without: ['recreate'],
  });
  expect(printed).toEqual(['the fault "lost-node" in failOn never struck, or was left out']);
});

it('takes null for a list of faults [long]', async () => {
  const lists: object = { without: null, failOn: null };
  expect((await testReconciler(MetadataCopier, { ...copying, ...lists, replay: 'calm' })).trials).toEqual(['calm']);
});

it.each<Partial<ReconcilerTest>>([
  { replay: 'delete-owned' },
  { replay: 'drift', without: ['edit-owned'] },
  { without: ['edit-owned'], mixes: 0 },
])('%j chooses one half of drift [long]', async (options) => {
  const { reconciler, test } = knownBugs['skips a generation that it has seen'];
  await expect(
    testReconciler(reconciler(true), { ...test, steps: test.steps.slice(0, 1), ...options }),
  ).rejects.toMatchObject({
    faults: ['drift'],
    message: expect.stringContaining('somebody deletes ConfigMap'),
  });
});
