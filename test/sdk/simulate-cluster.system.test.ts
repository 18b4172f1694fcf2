import { runInNewContext } from 'node:vm';
import { describe, expect, it } from '@jest/globals';
import { ConfigMap, keyOf, Node, Secret } from '@orrery/api';
import { Reconciler, type SyncContext } from '@orrery/controller';
import { ClusterBugError, type ClusterSimulation, simulateCluster } from '@orrery/sim/simulation';
import { Note } from './known-bugs.ts';

@Reconciler({ for: Note, owns: [ConfigMap] })
class NoteReconciler {
  async sync({ spec }: Note, { apply }: SyncContext<Note>) {
    await apply(ConfigMap, { data: { text: spec.text } });
  }
}

/** Never updates what it has created. */
@Reconciler({ for: Note, owns: [ConfigMap] })
class LazyReconciler {
  async sync(note: Note, { cached, apply }: SyncContext<Note>) {
    const existing = cached(ConfigMap).get(keyOf(note));
    await apply(ConfigMap, { data: existing?.data ?? { text: note.spec.text } });
  }
}

@Reconciler({ for: Note })
class UnauthorizedReconciler {
  async sync(note: Note, { api }: SyncContext<Note>) {
    await api.get(Secret, keyOf(note));
  }
}

const key = { namespace: 'default', name: 'a' };
const notes: ClusterSimulation = {
  controllers: [NoteReconciler],
  actions: {
    'write-note': ({ api, pick }) => {
      const body = { spec: { text: pick(['red', 'green', 'blue']) } };
      return api.patch(Note, key, { type: 'apply', body }, { fieldManager: 'user' });
    },
  },
  invariants: {
    'no ConfigMap without its Note': (objects) => !objects.get(ConfigMap, key) || objects.list(Note).length > 0,
  },
  eventually: {
    'the text is copied': (objects) => objects.get(ConfigMap, key)?.data?.text === objects.get(Note, key)?.spec.text,
  },
};

async function bugOf(run: Promise<unknown>): Promise<ClusterBugError> {
  const outcome = await run.catch((error: unknown) => error);
  expect(outcome).toBeInstanceOf(ClusterBugError);
  return outcome as ClusterBugError;
}

/** Runs the test at the end of a failure's message, with the options in its scope. */
function runPrintedTest({ message }: Error, options: ClusterSimulation): Promise<unknown> {
  const test = (_title: string, body: () => Promise<unknown>) => body();
  return runInNewContext(message.slice(message.lastIndexOf('\ntest(')), { ...options, test, simulateCluster });
}

describe('simulateCluster', () => {
  it('passes a correct controller, with one history for each seed', async () => {
    const [first, second] = await simulateCluster({ ...notes, seed: 1, seeds: 2 });
    const [again] = await simulateCluster({ ...notes, seed: 2 });
    expect(first?.timeline).toContain('write-note');
    expect(second?.faults).toBeGreaterThan(0);
    expect(again).toEqual(second);
    expect(first?.digest).not.toBe(second?.digest);
  });

  it("shrinks a controller's bug to its two steps, and prints a test that fails in the same way [long]", async () => {
    const lazy = { ...notes, controllers: [LazyReconciler] };
    const bug = await bugOf(simulateCluster({ ...lazy, seeds: 10, steps: 6, patience: '1m' }));
    expect(bug.check).toBe('the text is copied');
    expect(bug.replay.plan.map(({ action }) => action)).toEqual(['write-note', 'write-note']);
    expect((await bugOf(runPrintedTest(bug, lazy))).message).toBe(bug.message);
  });

  it('takes every name of a fault, and prefers an action of the user to an alias [long]', async () => {
    const plan = ['cut', 'watch-lag', 'kill', 'pause'].map((action, at) => ({ at, action, seed: 1 }));
    const [run] = await simulateCluster({ plan, actions: { pause: ({ note }) => note('my own pause') } });
    expect(run?.timeline).toMatch(/drop \w+ traffic.*stale-cache on.*power off.*my own pause/s);
    expect(run?.faults).toBe(3);
  });

  it('runs the given Kubernetes version, and keeps it for the replay [long]', async () => {
    const actions: ClusterSimulation['actions'] = {
      tell: ({ objects }) => Promise.reject(new Error(objects.list(Node)[0]?.status.nodeInfo?.kubeletVersion)),
    };
    const bug = await bugOf(simulateCluster({ version: '1.33', actions, plan: [{ at: 0, action: 'tell', seed: 1 }] }));
    expect(bug.message).toContain('tell failed: v1.33.');
    expect(bug.replay.version).toBe('1.33');
    expect((await bugOf(runPrintedTest(bug, { actions }))).message).toBe(bug.message);
  });

  it.each<[string, ClusterSimulation]>([
    ['secrets "a" is forbidden', { ...notes, controllers: [UnauthorizedReconciler], steps: 2, patience: '20s' }],
    ['"no pods": the check returned false', { invariants: { 'no pods': (_, { resource }) => resource !== 'pods' } }],
    ['must be synchronous', { invariants: { late: async () => true } }],
    ['broken failed: oops', { actions: { broken: () => Promise.reject(new Error('oops')) } }],
  ])('reports %s [long]', async (text, options) => {
    expect((await bugOf(simulateCluster({ ...options, shrinkRuns: 0 }))).message).toContain(text);
  });

  it.each<[unknown, string]>([
    [7, 'the argument must be an object of options, not 7'],
    [{ sead: 1 }, 'has no option "sead"'],
    [{ version: '1.2' }, 'unknown Kubernetes version "1.2"'],
    [{ seeds: 0 }, 'seeds must be an integer of at least 1, not 0'],
    [{ steps: 1e9 }, 'steps must be at most 10000'],
    [{ patience: 'soon' }, 'patience must be a duration'],
    [{ controllers: [undefined] }, 'controllers[0] must be a reconciler or an operator'],
    [{ invariants: [() => true] }, 'invariants must be an object of named functions'],
    [{ actions: { scale: () => true } }, '"scale" is a built-in action'],
    [{ without: ['fire'] }, 'without[0] must be one of create-deployment,'],
    [{ plan: [{ action: 'scale', seed: 1 }] }, 'plan[0].at must be an integer'],
  ])('rejects %j', async (options, text) => {
    await expect(simulateCluster(options as ClusterSimulation)).rejects.toThrow(text);
  });
});
