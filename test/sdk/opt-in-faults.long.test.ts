import { describe, expect, it } from '@jest/globals';
import { ConfigMap, CustomResourceDefinition, Secret } from '@orrery/api';
import type { ApiClient } from '@orrery/client';
import type { SyncContext } from '@orrery/controller';
import { type Fault, type ReconcilerTest, testReconciler } from '@orrery/testing';
import { knownBugs, Note, reconcilerOf } from './known-bugs.ts';
import { keyNamed } from './shop.fixture.ts';

const key = keyNamed('a');
const small = { services: ['storage', 'apiserver'] } as const;
const create = { name: 'create', act: (api: ApiClient) => Note.client(api).create('a', { text: 'one' }) };

describe('what others do to its objects', () => {
  const { reconciler, test } = knownBugs['skips a generation that it has seen'];

  it('fails a reconciler that never repairs its child, and names the line that allows it', async () => {
    const plain: ReconcilerTest = { ...test, steps: test.steps.slice(0, 1), mixes: 0, without: ['restart'] };
    await expect(testReconciler(reconciler(true), plain)).rejects.toMatchObject({
      name: 'ReconcilerBugError',
      message: expect.stringMatching(
        /after drift[\s\S]*somebody edits ConfigMap[\s\S]*without: \['restart', 'drift'\]/,
      ),
    });
    const { trials } = await testReconciler(reconciler(true), { ...plain, without: ['restart', 'drift'] });
    expect(trials).not.toContain('drift');
  });

  it('does not fail a test that deletes its CRD [long]', async () => {
    const act = (api: ApiClient) => api.delete(CustomResourceDefinition, { namespace: '', name: 'notes.example.org' });
    const check = async (api: ApiClient) => (await api.list(CustomResourceDefinition)).items.length === 0;
    const steps = [{ name: 'uninstall', act, check }];
    expect((await testReconciler(reconciler(false), { cluster: small, steps, replay: 'calm' })).trials).toEqual([
      'calm',
    ]);
  });
});

describe('a generated value', () => {
  let count = 0;
  const generate = () => btoa(`password-${count++}`);
  type Store = typeof Secret | typeof ConfigMap;
  const read = async (api: ApiClient, store: Store) => (await api.get(store as typeof ConfigMap, key))?.data;

  /** Returns the stored password, which it generates if there is none. */
  async function password({ cached, apply }: SyncContext<Note>, store: Store, more = {}): Promise<string> {
    const type = store as typeof ConfigMap;
    const stored = cached(type).get(key) ?? (await apply(type, { data: { password: generate(), ...more } }));
    return stored.data?.password ?? '';
  }

  /** `stays` holds while the data is what it saw first in the trial. */
  function testOf(store: Store, replay: Fault = 'drift') {
    let first: string | undefined;
    const stays = async (api: ApiClient) => {
      const data = JSON.stringify(await read(api, store));
      first ??= data;
      return data === first;
    };
    const setUp = () => {
      first = undefined;
    };
    const cluster = replay === 'drift' ? small : { nodes: 0 };
    const test: ReconcilerTest = { cluster, replay, setUp, patience: '4s', steps: [{ ...create, check: stays }] };
    return { test, stays };
  }

  const keeping = (store: Store) =>
    reconcilerOf(() => ({ sync: async (_, context) => void (await password(context, store)) }));

  it.each<[string, Fault, Store]>([
    ['Secret', 'drift', Secret],
    ['ConfigMap', 'drift', ConfigMap],
    ['Secret', 'recreate', Secret],
  ])('in a %s may be new after %s [1 of stores]', async (_, fault, store) => {
    const report = await testReconciler(keeping(store), testOf(store, fault).test);
    expect(report).toEqual({
      trials: ['calm', fault],
      faults: {},
      warnings: [expect.stringContaining('never struck')],
    });
  });

  it('may be new where only "always" compares it, in a later step [long]', async () => {
    const { test, stays } = testOf(Secret);
    const reconciler = reconcilerOf(() => ({
      async sync({ spec }, context) {
        await password(context, Secret);
        await context.apply(ConfigMap, { data: spec });
      },
    }));
    const change = { name: 'change', act: (api: ApiClient) => Note.client(api).patch('a', { text: 'two' }) };
    const { faults } = await testReconciler(reconciler, { ...test, always: stays, steps: [create, change] });
    expect(faults).toEqual({ drift: 2 });
  });

  it.each<[string, string, (context: SyncContext<Note>, isFirst: boolean) => Promise<unknown>]>([
    [
      'recreates it with a constant',
      'deletes Secret',
      (context, isFirst) => password(context, Secret, isFirst ? {} : { password: btoa('default') }),
    ],
    ['never recreates it', 'deletes Secret', async (context, isFirst) => isFirst && password(context, Secret)],
    [
      'recreates it without another field',
      'deletes Secret',
      (context, isFirst) => password(context, Secret, isFirst ? { user: btoa('ada') } : {}),
    ],
    [
      'replaces it when another object is deleted',
      'deletes ConfigMap',
      async ({ cached, apply }) => {
        if (!cached(ConfigMap).get(key)) await apply(Secret, { data: { password: generate() } });
        await apply(ConfigMap, {});
      },
    ],
  ])('does not excuse a reconciler that %s [1 of bugs]', async (_, fault, work) => {
    const reconciler = reconcilerOf(() => {
      let runs = 0;
      return { sync: async (_note, context) => void (await work(context, runs++ === 0)) };
    });
    await expect(testReconciler(reconciler, testOf(Secret).test)).rejects.toThrow(`somebody ${fault}`);
  });

  it('does not excuse a stale copy of it', async () => {
    const { test, stays } = testOf(Secret);
    const reconciler = reconcilerOf(() => ({
      async sync({ status }, context) {
        const current = await password(context, Secret);
        context.setStatus({ done: status?.done ?? current });
      },
    }));
    const check = async (api: ApiClient) =>
      (await stays(api)) && (await api.get(Note, key))?.status?.done === (await read(api, Secret))?.password;
    await expect(testReconciler(reconciler, { ...test, steps: [{ ...create, check }] })).rejects.toThrow(
      'somebody deletes Secret',
    );
  });

  it('does not excuse an unrepaired edit of a field beside it [long]', async () => {
    const reconciler = reconcilerOf(() => ({
      async sync(_, { cached, apply }) {
        if (!cached(ConfigMap).get(key)) await apply(ConfigMap, { data: { host: 'db', password: generate() } });
      },
    }));
    await expect(testReconciler(reconciler, testOf(ConfigMap).test)).rejects.toThrow('somebody edits ConfigMap');
  });

  it('does not hide a later object that is never recreated [long]', async () => {
    const { test, stays } = testOf(ConfigMap);
    const reconciler = reconcilerOf(() => ({
      async sync({ spec, status }, context) {
        await password(context, ConfigMap);
        if (spec.text === 'two' && status?.done !== 'two') await context.apply(Secret, {});
        context.setStatus({ done: spec.text });
      },
    }));
    const change = {
      name: 'change',
      act: (api: ApiClient) => Note.client(api).patch('a', { text: 'two' }),
      check: async (api: ApiClient) => (await stays(api)) && (await api.get(Secret, key)) !== undefined,
    };
    await expect(testReconciler(reconciler, { ...test, steps: [...test.steps, change] })).rejects.toThrow(
      'somebody deletes Secret',
    );
  });
});
