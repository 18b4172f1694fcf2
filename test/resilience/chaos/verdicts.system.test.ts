import { describe, expect, it } from '@jest/globals';
import { type Fault, type SweepRow, sweep, sweepCells, sweepMatrix, sweepPage } from '@orrery/chaos';
import { startCluster, type TestClusterOptions } from '@orrery/testing';
import * as fc from 'fast-check';
import { repetitions } from '../../../tools/test/variations.ts';
import { closingAfterEach } from '../../support/closing-after-each.ts';
import { forgetsAfterRestart, neverRetries, replaced, sabotaged } from './sabotage.ts';

const closing = closingAfterEach();

describe('a pod that is unready for longer than its probe tolerates', () => {
  const readinessProbe = { tcpSocket: { port: 80 }, periodSeconds: 1, failureThreshold: 1 };
  const metadata = { name: 'shop', labels: { app: 'shop' } };
  const setup = [
    {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata,
      spec: { containers: [{ name: 'shop', image: 'shop', readinessProbe }] },
    },
  ];
  async function run(more: readonly Fault[], strict?: boolean) {
    const cluster = await closing(startCluster());
    const faults: Fault[] = [{ kind: 'partition', pod: 'shop', duration: '12s' }, ...more];
    const probes = [{ kind: 'budget', podLabels: 'app=shop', minAvailable: 1, tolerate: '4s' } as const];
    return cluster.chaos.run({ metadata, spec: { question: 'Is it ready?', setup, faults, probes, strict } });
  }
  const outage = (service: string): Fault => ({ kind: 'partition', service, after: '10ms', duration: '40s' });

  it('fails, and passes while storage is away only with strict: false, and a warning', async () => {
    expect((await run([])).verdict).toBe('Failed');
    const { verdict, warnings, probes } = await run([outage('storage')], false);
    expect([verdict, warnings]).toEqual([
      'Passed',
      [expect.stringMatching(/not known to hold for .*s, with 4s tolerated/)],
    ]);
    expect(probes[0]?.unanswered).toBeGreaterThan(35_000);
  });

  it('never passes through more damage [long]', async () => {
    const fault = fc.record({
      kind: fc.constantFrom('partition', 'freeze', 'lose', 'delay'),
      service: fc.constantFrom('storage', 'apiserver', 'kubelet', 'container-runtime', 'controller-manager'),
      after: fc.integer({ min: 10, max: 6_000 }).map((ms) => `${ms}ms`),
      duration: fc.integer({ min: 1, max: 30 }).map((seconds) => `${seconds}s`),
    }) as fc.Arbitrary<Fault>;
    await fc.assert(
      fc.property(fc.array(fault, { minLength: 1, maxLength: 2 }), async (more) => {
        const { verdict, rounds } = await run(more);
        expect([verdict, rounds.length > 0]).toEqual([expect.stringMatching(/Failed|Inconclusive/), true]);
      }),
      { numRuns: repetitions(3, 60), endOnFailure: true, examples: [[[outage('storage')]], [[outage('kubelet')]]] },
    );
  }, 300_000);
});

it.each([
  [1, 'Inconclusive'],
  [2, 'Passed'],
])(
  'with a pod on each of %d nodes and one kubelet partitioned, a budget of one pod is %s [long]',
  async (nodes, verdict) => {
    const cluster = await closing(startCluster({ nodes }));
    const setup = Array.from({ length: nodes }, (_, index) => ({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: `web-${index}`, labels: { app: 'web' } },
      spec: { nodeName: `node-${index + 1}`, containers: [{ name: 'web', image: 'web' }] },
    }));
    const faults: Fault[] = [{ kind: 'partition', instance: 'kubelet-node-1', peer: 'apiserver', duration: '25s' }];
    const probes = [{ kind: 'budget', podLabels: 'app=web', minAvailable: 1 } as const];
    const spec = { question: 'Does web stay up?', setup, faults, probes };
    expect(await cluster.chaos.run({ metadata: { name: 'hidden' }, spec })).toMatchObject({ verdict });
  },
);

describe('a sweep', () => {
  async function rowsOf(service: string, options: TestClusterOptions = {}) {
    const cluster = await closing(startCluster(options));
    const chaos = await cluster.chaos.connection();
    const rows: SweepRow[] = [];
    const collect = async () => {
      for await (const row of sweep(chaos, { services: [service], duration: '8s' })) rows.push(row);
    };
    await cluster.settle(collect());
    return rows;
  }

  it('shows that pods wait for the scheduler, and that writes do not [long]', async () => {
    const rows = await rowsOf('scheduler');
    const seconds = expect.stringMatching(/^[\d.]+s$/);
    expect(rows.map(({ fault }) => fault)).toEqual(['kill', 'freeze', 'partition']);
    expect(rows.map(sweepCells)[2]).toEqual(['scheduler-1', 'partition', '<1.5s', seconds, seconds, 'no', 'Passed']);
    expect(sweepPage(rows)).toContain('Sweep: 3 of 3 passed');
  });

  it('is red for an API server that loses an acknowledged write', async () => {
    const cluster = await closing(startCluster(sabotaged('apiserver', forgetsAfterRestart())));
    const { value } = await cluster.settle(
      sweep(await cluster.chaos.connection(), { services: ['apiserver'], duration: '8s' }).next(),
    );
    expect(sweepCells(value).slice(-2)).toEqual(['yes', 'Failed']);
  });
});

describe('a sweep with all faults [long]', () => {
  async function matrixOf(service: string, faults: string[] | undefined, options: TestClusterOptions = {}) {
    const cluster = await closing(startCluster(options));
    const chaos = await cluster.chaos.connection();
    return cluster.settle(sweepMatrix(chaos, { services: [service], faults, duration: '30s' }));
  }

  it("holds a leader's partition until another takes over, and ends a harmless fault early [long]", async () => {
    const { cells } = await matrixOf(
      'scheduler',
      ['partition', 'repeat'],
      replaced('scheduler', () => ({ replicas: () => 2 })),
    );
    const [partition, repeat] = cells;
    expect(partition).toMatchObject({ isNoticed: true, stops: { writes: 0 }, naming: { state: 'not measured' } });
    expect(partition?.duration).toBeGreaterThanOrEqual(partition?.stops.scheduling ?? Number.NaN);
    expect(repeat?.outcome).toBe('unnoticed');
    expect(repeat?.instance).not.toBe(partition?.instance);
    expect(repeat?.duration).toBeLessThan(partition?.duration ?? 0);
  });

  it('restarts a storage member after disk-no-sync [long]', async () => {
    const { cells, endedEarly } = await matrixOf('storage', ['disk-no-sync']);
    expect([endedEarly, cells]).toMatchObject([undefined, [{ outcome: 'noticed', lost: 'no' }]]);
  });

  it.each([
    ['volume-provisioner', ['api-error', 'watch-break', 'disk-full'], { volumeProvisioner: true }],
    ['kube-proxy', ['watch-expire'], {}],
  ])('gives %s work, so that its faults strike', async (service, faults, options) => {
    const { cells } = await matrixOf(service, faults, options);
    expect(cells.filter(({ strikes }) => strikes > 0).map(({ fault }) => fault)).toEqual(faults);
  });

  it('finds a lost write', async () => {
    const { cells } = await matrixOf('apiserver', ['kill'], sabotaged('apiserver', forgetsAfterRestart()));
    expect(cells).toMatchObject([{ outcome: 'lost', lost: 'yes' }]);
  });

  it('ends at a service that does not recover [long]', async () => {
    const { cells, endedEarly } = await matrixOf(
      'scheduler',
      ['api-error', 'api-late'],
      sabotaged('scheduler', neverRetries),
    );
    expect(cells).toMatchObject([{ outcome: 'unrecovered' }]);
    expect(endedEarly).toContain('did not recover from api-error of scheduler-1');
  });
});
