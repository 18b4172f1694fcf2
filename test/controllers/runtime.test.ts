import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import { type ApiObject, ConfigMap, isConflict, type ObjectKey, resourceType } from '@orrery/api';
import type { Informers } from '@orrery/client';
import {
  ControllerMetrics,
  ControllerRuntime,
  done,
  type Outcome,
  type ReconcileContext,
  Reconciler,
  requeueAfter,
  TerminalError,
} from '@orrery/controller';
import { MetricsRegistry } from '@orrery/service';
import { startCluster, type TestCluster, type TestConnection } from '@orrery/testing';

type Work = (key: ObjectKey, context: ReconcileContext, run: number) => Promise<Outcome>;

/** Does what a test says, for ConfigMaps of one namespace. */
@Reconciler({ for: ConfigMap, name: 'tested' })
class TestedReconciler {
  /** Keys in the order of their runs. */
  readonly runs: string[] = [];

  constructor(private readonly work: Work) {}

  async reconcile(key: ObjectKey, context: ReconcileContext): Promise<Outcome> {
    if (key.namespace !== 'default' || key.name === 'kube-root-ca.crt') return done();
    this.runs.push(key.name);
    return this.work(key, context, this.runs.filter((name) => name === key.name).length);
  }
}

describe('a controller runtime', () => {
  let cluster: TestCluster;
  let context: TestConnection;
  let runtime: ControllerRuntime;
  const registry = new MetricsRegistry();
  const metrics = new ControllerMetrics(registry);

  beforeEach(async () => {
    cluster = await startCluster({ services: ['storage', 'apiserver'] });
    context = await cluster.connect('tested');
    runtime = new ControllerRuntime(context, { metrics });
  });
  afterEach(async () => {
    await cluster.settle(runtime.stop());
    await cluster.close();
  });

  const start = async (work: Work): Promise<TestedReconciler> => {
    const reconciler = new TestedReconciler(work);
    runtime.register(() => reconciler);
    runtime.informers.for(ConfigMap);
    await cluster.settle(runtime.start());
    return reconciler;
  };
  const create = (name: string) =>
    cluster.settle(cluster.api.create(ConfigMap, { metadata: { namespace: 'default', name }, data: { count: '0' } }));
  const touch = (name: string, count: string) =>
    cluster.settle(
      cluster.api.patch(ConfigMap, { namespace: 'default', name }, { type: 'merge', body: { data: { count } } }),
    );

  it('runs a key again that has changed meanwhile, but never twice at once', async () => {
    const gate = Promise.withResolvers<void>();
    let running = 0;
    let most = 0;
    const { runs } = await start(async () => {
      most = Math.max(most, ++running);
      await gate.promise;
      running--;
      return requeueAfter(60_000);
    });
    await create('a');
    await touch('a', '1');
    await touch('a', '2');
    expect(runs).toEqual(['a']);
    gate.resolve();
    await cluster.time.advance(10);
    expect([runs, most]).toEqual([['a', 'a'], 1]);
    await cluster.time.advance('61s');
    expect(runs).toHaveLength(3);
  });

  it('runs only for changes of objects that pass the predicate before or after', async () => {
    @Reconciler({ for: ConfigMap, predicate: ({ data }) => data?.count === '1' })
    class ChoosyReconciler extends TestedReconciler {}
    const reconciler = new ChoosyReconciler(async () => done());
    runtime.register(reconciler);
    await cluster.settle(runtime.start());
    await create('a');
    const runs: number[] = [];
    for (const count of ['2', '1', '2', '3']) {
      await touch('a', count);
      await cluster.time.advance(10);
      runs.push(reconciler.runs.length);
    }
    expect(runs).toEqual([0, 1, 2, 2]);
  });

  it('shows a reconciler its own writes before it runs again', async () => {
    let conflicts = 0;
    await start(async (key, { api }) => {
      const current = runtime.informers.for(ConfigMap).lister.get(key);
      const count = Number(current?.data?.count);
      if (current === undefined || count >= 5) return done();
      await api.update(ConfigMap, { ...current, data: { count: `${count + 1}` } }).catch((error: unknown) => {
        if (isConflict(error)) conflicts++;
        throw error;
      });
      return done();
    });
    await create('a');
    await cluster.time.advance(100);
    const a = await cluster.settle(cluster.api.get(ConfigMap, { namespace: 'default', name: 'a' }));
    expect([a?.data, conflicts]).toEqual([{ count: '5' }, 0]);
  });

  it('repeats what failed with a conflict, without a warning', async () => {
    const { runs } = await start(async (_, { api }, run) => {
      const old = { namespace: 'default', name: 'a', resourceVersion: '1' };
      if (run === 1) await api.update(ConfigMap, { metadata: old } as unknown as ConfigMap);
      return done();
    });
    await create('a');
    await cluster.time.advance(100);
    expect(runs).toEqual(['a', 'a']);
    expect(cluster.log.lines.filter(({ message }) => message === 'reconcile failed')).toEqual([
      expect.objectContaining({ level: 'debug' }),
    ]);
  });

  it('gives up after a terminal error until something changes', async () => {
    const { runs } = await start(async () => {
      throw new TerminalError('the template is refused');
    });
    await create('a');
    await cluster.time.advance('1h');
    expect(runs).toEqual(['a']);
    await touch('a', '1');
    await cluster.time.advance(10);
    expect(runs).toEqual(['a', 'a']);
    expect(registry.text()).toContain('controller_runtime_terminal_reconcile_errors_total{controller="tested"} 2');
  });

  it('survives a mistake in a reconciler, and says in which run it happened', async () => {
    const { runs } = await start(async ({ name }, _, run) => {
      if (name === 'bad' && run === 1) throw new TypeError('undefined is no function');
      return done();
    });
    await create('bad');
    await create('good');
    await cluster.time.advance(100);
    expect(runs).toEqual(['bad', 'good', 'bad']);
    expect(cluster.log.lines).toContainEqual(
      expect.objectContaining({
        level: 'error',
        fields: expect.objectContaining({ controller: 'tested', key: 'default/bad', reconcileID: expect.any(String) }),
      }),
    );
    const text = registry.text();
    expect(text).toContain('controller_runtime_reconcile_panics_total{controller="tested"} 1');
    expect(text).toMatch(/controller_runtime_reconcile_total\{controller="tested",result="success"\} \d+/);
    expect(text).toContain('workqueue_depth{name="tested",controller="tested"} 0');
  });

  it('starts a controller whose caches are filled while another one waits for a resource that is not served', async () => {
    const Missing = resourceType<ApiObject>('nowhere.example.com', 'v1', 'things');
    const tested = new TestedReconciler(async () => done());
    const using = (type: typeof Missing, reconciler: TestedReconciler) => (informers: Informers) => {
      informers.for(type);
      return reconciler;
    };
    const waiting = new TestedReconciler(async () => done());
    runtime.register(using(Missing, waiting));
    runtime.register(using(ConfigMap, tested));
    runtime.start().catch(() => undefined);
    await create('a');
    await cluster.time.advance(100);
    expect([tested.runs, waiting.runs]).toEqual([['a'], []]);
  });

  it('tells at once that a reconciler did not start, also while another one waits for its caches', async () => {
    const Missing = resourceType<ApiObject>('nowhere.example.com', 'v1', 'things');
    const failing = (reason: string) => {
      const start = async () => {
        throw new Error(reason);
      };
      return Object.assign(new TestedReconciler(async () => done()), { start });
    };
    runtime.register((informers) => {
      informers.for(Missing);
      return new TestedReconciler(async () => done());
    });
    runtime.register(() => failing('no certificate'));
    runtime.register(() => failing('no key'));
    const problem = await cluster.settle(runtime.start()).catch((error: unknown) => error);
    expect(problem).toMatchObject({ message: 'no certificate' });
    await cluster.time.advance(10);
    const told = cluster.log.lines.filter(({ message }) => message === 'controller did not start');
    expect(told.map(({ level, fields }) => [level, fields.controller, `${fields.error}`])).toEqual([
      ['error', 'tested', 'Error: no certificate'],
      ['error', 'tested', 'Error: no key'],
    ]);
  });
});
