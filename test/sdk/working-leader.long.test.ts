import { describe, expect, it } from '@jest/globals';
import { ConfigMap, keyOf, Lease, Pod } from '@orrery/api';
import { done, may, type ReconcilerInstance, type SyncContext, watch } from '@orrery/controller';
import { type RunningOperator, type RunOptions, runOperator } from '@orrery/operator';
import { freePort, testReconciler } from '@orrery/testing';
import { Note } from './known-bugs.ts';
import { noteReconciler, notesOperator, OperatorBed } from './operator-bed.ts';
import { keyNamed } from './shop.fixture.ts';

const bed = new OperatorBed();
const notes = () => Note.client(bed.cluster.api);
const blocked = ({ metrics }: RunningOperator) =>
  /^orrery_controller_blocked\{controller="note"\} (\d)/m.exec(metrics.text())?.[1];

describe('a standby whose start fails when it takes over', () => {
  const signals: AbortSignal[] = [];
  const reconciled: string[] = [];
  let isDown = false;
  const operator = (fails: () => boolean) =>
    notesOperator({}, {
      start(_, signal) {
        signals.push(signal);
        if (fails()) throw new Error('the queue is unreachable');
      },
      async reconcile({ name }) {
        reconciled.push(name);
        return done();
      },
    } satisfies ReconcilerInstance);

  async function takeOver(): Promise<RunningOperator> {
    [isDown, signals.length, reconciled.length] = [true, 0, 0];
    await bed.deploy(operator(() => false));
    const standby = await bed.cluster.deploy(operator(() => isDown));
    await bed.stop();
    await bed.after(notes().create('a', { text: 'one' }));
    await bed.cluster.time.advance('10s');
    expect([standby.leading, blocked(standby), reconciled]).toEqual([true, '1', []]);
    return standby;
  }

  it('starts again, with a new signal', async () => {
    const standby = await takeOver();
    isDown = false;
    await bed.cluster.time.advance('15s');
    expect([blocked(standby), reconciled]).toEqual(['0', ['a']]);
    expect(signals.filter(({ aborted }) => !aborted)).toEqual(signals.slice(-1));
  });

  it('lets another instance lead after a minute', async () => {
    const standby = await takeOver();
    const third = await bed.cluster.deploy(operator(() => false));
    await bed.cluster.time.advance('1m');
    expect([standby.leading, third.leading, reconciled]).toEqual([false, true, ['a']]);
  });
});

it.each(['delete', 'eviction'])('waits for the cache to show its %s, unless cacheTimeout limits that', async (how) => {
  const sync = async ({ spec }: Note, { api, cached, setStatus }: SyncContext<Note>) => {
    const [first, ...others] = cached(Pod)
      .list()
      .filter(({ metadata }) => !metadata.deletionTimestamp);
    if (spec.text !== 'go' || first === undefined || others.length < 2) return;
    const key = keyOf([first, ...others][removed++] ?? first);
    await (how === 'delete'
      ? api.delete(Pod, key)
      : api.createSubresource(Pod, key, how, { apiVersion: 'policy/v1', kind: 'Eviction', metadata: key }));
    setStatus({ done: key.name });
  };
  let removed = 0;
  const rights = [may('delete', Pod), may('create', Pod, 'eviction')];
  const test = (cacheTimeout?: number) =>
    testReconciler(noteReconciler({ watches: [watch(Pod, () => [keyNamed('a')])], rights, cacheTimeout }, { sync }), {
      cluster: {
        services: ['storage', 'apiserver'],
        settings: { apiserver: { admission: { disable: ['ServiceAccount'] } } },
      },
      replay: 'stale-cache pods',
      async setUp({ api }) {
        removed = 0;
        for (const name of 'abc')
          await api.create(Pod, { metadata: keyNamed(name), spec: { containers: [{ name, image: 'web:1' }] } });
      },
      always: async (api) => (await api.list(Pod)).items.length >= 2,
      steps: [{ name: 'roll', act: (api) => Note.client(api).create('a', { text: 'go' }) }],
    });
  await test();
  await expect(test(5000)).rejects.toThrow('"always" does not hold');
});

describe('in real time', () => {
  async function run(operator: ReturnType<typeof notesOperator>, options: RunOptions = {}) {
    await bed.cluster.install(operator);
    const monitoringPort = await freePort();
    const running = await runOperator(operator, {
      cluster: await bed.cluster.connect('notes'),
      monitoringPort,
      ...options,
    });
    const probe = async (path: string) => {
      const response = await fetch(`http://127.0.0.1:${monitoringPort}${path}`);
      return `${response.status} ${(await response.text()).trim()}`;
    };
    return { running, probe };
  }
  const start = () => bed.start({ time: 'real', skipIdle: undefined });
  const stall = (time: number) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, time);

  it('a backlog leaves turns to the event loop', async () => {
    await start();
    const total = 200;
    const turns = new Set<number>();
    const finished = Promise.withResolvers<void>();
    let turn = 0;
    const ticking = setInterval(() => turn++, 1);
    const reconciler: ReconcilerInstance = {
      start(enqueue) {
        for (let index = 0; index < total; index++) enqueue(keyNamed(String(index)));
      },
      async reconcile({ name }) {
        stall(1);
        turns.add(turn);
        if (name === String(total - 1)) finished.resolve();
        return done();
      },
    };
    const { running } = await run(notesOperator({}, reconciler));
    await finished.promise;
    clearInterval(ticking);
    await running.stop();
    expect(turns.size).toBeGreaterThan(5);
  });

  it.each([
    ['has been taken', 'other', false],
    ['has been taken, and reads its signal', 'other', true],
    ['is still its own', undefined, false],
    ['is still its own, and reads its signal', undefined, true],
  ])('a leader stalls beyond its Lease, which %s', async (_, successor, readsSignal) => {
    const cluster = await start();
    const lease = { namespace: 'notes', name: 'notes' };
    const first = Promise.withResolvers<unknown>();
    let runs = 0;
    const sync = async (_: Note, context: SyncContext<Note>) => {
      if (runs++ > 0) return void (await context.apply(ConfigMap, {}));
      if (successor)
        await cluster.api.patch(Lease, lease, {
          type: 'merge',
          body: { spec: { holderIdentity: successor, leaseDurationSeconds: 600 } },
        });
      stall(1100);
      if (readsSignal) return first.resolve(context.signal.aborted);
      first.resolve(
        await context.apply(ConfigMap, {}).then(
          () => 'written',
          ({ name }) => name,
        ),
      );
    };
    const { running } = await run(notesOperator({ owns: [ConfigMap] }, { sync }), {
      lease: { leaseDuration: 2000, renewDeadline: 1000, retryPeriod: 700 },
    });
    await notes().create('a', { text: 'one' });
    expect(await first.promise).toBe(readsSignal || (successor ? 'AbortedError' : 'written'));
    if (successor === undefined) await cluster.waitFor(ConfigMap, keyNamed('a'), Boolean);
    await running.stop();
    expect((await cluster.api.list(ConfigMap, { namespace: 'default' })).items).toHaveLength(successor ? 0 : 1);
  });

  it("the probes have the user's checks", async () => {
    await start();
    const state = { isAlive: true, isReady: true };
    const { running, probe } = await run(notesOperator({}, { sync() {} }), {
      healthChecks: { pool: () => state.isAlive },
      readyChecks: { database: async () => state.isReady || Promise.reject(new Error('no connection')) },
    });
    const both = () => Promise.all(['/healthz', '/readyz'].map(probe));
    expect(await both()).toEqual(['200 ok', '200 ok']);
    Object.assign(state, { isAlive: false, isReady: false });
    expect(await both()).toEqual([
      '503 the check "pool" fails: it returned false',
      '503 the check "database" fails: no connection',
    ]);
    await running.stop();
  });
});

describe('/healthz, beside a reconcile that is silent', () => {
  const never = () => new Promise<void>(() => {});
  async function run(operator: ReturnType<typeof notesOperator>, options: RunOptions = {}) {
    const { cluster } = bed;
    await cluster.install(operator);
    const monitoringPort = await freePort();
    const running = await cluster.settle(
      runOperator(operator, { cluster: await cluster.connect('notes'), monitoringPort, ...options }),
    );
    const health = async () => {
      const response = await fetch(`http://127.0.0.1:${monitoringPort}/healthz`);
      return `${response.status} ${(await response.text()).trim()}`;
    };
    return { running, health };
  }

  it.each([
    [{}, {}, /^503 the reconcile of default\/a by note does not return .*restartWhenStuck: false/],
    [{ restartWhenStuck: false }, {}, /^200/],
    [{}, { timeout: 600_000 }, /^200/],
  ])('with %j and the reconciler options %j, responds %s', async (options, declared, response) => {
    const cluster = await bed.start();
    const { running, health } = await run(notesOperator({ concurrency: 1, ...declared }, { sync: never }), options);
    await bed.after(notes().create('a', { text: 'one' }));
    await cluster.time.advance('3m');
    expect([await health(), blocked(running)]).toEqual([expect.stringMatching(response), '1']);
    await cluster.settle(running.stop());
  });

  it('passes for a standby, and again when the reconcile writes', async () => {
    const cluster = await bed.start();
    const resumed = Promise.withResolvers<void>();
    const sync = async (_: Note, { apply }: SyncContext<Note>) => {
      await resumed.promise;
      await apply(ConfigMap, {});
      await never();
    };
    const operator = notesOperator({ owns: [ConfigMap] }, { sync });
    const [leader, standby] = [await run(operator), await run(operator)];
    await bed.after(notes().create('a', { text: 'one' }));
    await cluster.time.advance('3m');
    expect([await leader.health(), await standby.health()]).toEqual([expect.stringMatching(/^503/), '200 ok']);
    resumed.resolve();
    await cluster.time.advance('1m');
    expect(await leader.health()).toBe('200 ok');
    for (const { running } of [standby, leader]) await cluster.settle(running.stop());
  });

  it('passes after an advance of the clock in real time', async () => {
    const cluster = await bed.start({ time: 'real', skipIdle: undefined });
    const [begun, released] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
    const sync = () => {
      begun.resolve();
      return released.promise;
    };
    const { running, health } = await run(notesOperator({}, { sync }), { leaderElection: false });
    await notes().create('a', { text: 'one' });
    await begun.promise;
    await cluster.clock.advance('10m');
    expect(await health()).toBe('200 ok');
    released.resolve();
    await running.stop();
  });
});

it.each([{ leaseDuration: 10_000 }, { leaseDuration: 15 }, { retryPeriod: 9000 }])(
  'rejects the Lease timing %j',
  async (lease) => {
    const cluster = await (await bed.start()).connect('notes');
    await expect(runOperator(notesOperator({}, { sync() {} }), { cluster, lease })).rejects.toThrow(
      '"lease" takes milliseconds',
    );
  },
);
