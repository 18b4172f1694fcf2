import { afterEach, describe, expect, it } from '@jest/globals';
import { readyExperiment, readyExperiments } from '@orrery/chaos';
import { startCluster, type TestCluster, type TestClusterOptions } from '@orrery/testing';
import {
  cannotSetAside,
  dropsLateChanges,
  givesUpAfterSilence,
  missesDeadlines,
  neverRetries,
  replaced,
  sabotaged,
  skipsSync,
} from './sabotage.ts';

interface Case {
  readonly cluster?: TestClusterOptions;
  readonly defect: string;
  readonly broken: TestClusterOptions;
  readonly told: RegExp;
}

const controlPlane: TestClusterOptions = { nodes: 0, services: ['storage', 'apiserver'] };
const cases: Record<string, Case> = {
  'scheduler-gone': {
    defect: 'a scheduler that gives up after a timeout',
    broken: sabotaged('scheduler', givesUpAfterSilence),
    told: /web is rolled out" does not hold 1m0s after the faults: 4 wanted, 4 there, 4 up to date, 2 available/,
  },
  'split-storage': {
    cluster: { ...controlPlane, storageReplicas: 3 },
    defect: 'members that wait too long for their leader',
    broken: { settings: { storage: { electionTimeoutMs: 20_000 } } },
    told: /takes writes.* failed for 1\d.*s, with 10s tolerated/,
  },
  'power-cut': {
    cluster: controlPlane,
    defect: 'storage that does not sync',
    broken: { ...sabotaged('storage', skipsSync), services: ['apiserver'] },
    told: /loses none/,
  },
  'damaged-storage': {
    cluster: { ...controlPlane, storageReplicas: 3 },
    defect: 'members that cannot finish a repair',
    broken: { ...sabotaged('storage', cannotSetAside), services: ['apiserver'] },
    told: /all services are healthy" does not hold 1m0s after the faults: storage-\d/,
  },
  'lagging-kubelet': {
    defect: 'a kubelet that drops late changes',
    broken: sabotaged('kubelet', dropsLateChanges),
    told: /web is rolled out" does not hold/,
  },
  'api-errors': {
    defect: 'controllers that do not try again',
    broken: sabotaged('controller-manager', neverRetries),
    told: /web is rolled out" does not hold/,
  },
  'deposed-leader': {
    cluster: replaced('scheduler', () => ({ replicas: () => 2 })),
    defect: 'a leader that goes on without its Lease',
    broken: replaced('scheduler', (service) => ({
      replicas: () => 2,
      module: (config, context) => service.module(config, missesDeadlines(context)),
    })),
    told: /scheduler-\d wrote while the Lease was held by scheduler-\d/,
  },
  'lost-node': {
    cluster: { nodes: 3 },
    defect: 'no controller that evicts',
    broken: { controllers: ['*', '-taint-eviction-controller'] },
    told: /3 pods with app=web are ready" failed for 2m.*, with 1m30s tolerated/,
  },
};

describe('the ready experiments', () => {
  let cluster: TestCluster | undefined;
  afterEach(() => cluster?.close());

  it('all have a case here, but for the one that needs real NATS servers', () => {
    expect(Object.keys(cases)).toEqual(Object.keys(readyExperiments()).filter((name) => name !== 'damaged-nats'));
  });

  it('give the same result and history for the same seed, and others for another', async () => {
    const run = async (seed: number) => {
      await cluster?.close();
      cluster = await startCluster(controlPlane);
      const faults = [{ kind: 'lose', service: 'apiserver', duration: '20s' } as const];
      const spec = { question: '?', seed, faults, probes: [{ kind: 'writes' } as const] };
      const { probes, rounds } = await cluster.chaos.run({ metadata: { name: 'losses' }, spec });
      return { probes, rounds, history: await cluster.history() };
    };
    const first = await run(1);
    expect(await run(1)).toEqual(first);
    expect(await run(2)).not.toEqual(first);
  });

  it("can still read while the API server fails the services' requests", async () => {
    cluster = await startCluster();
    const { metadata, spec } = readyExperiment('api-errors');
    const faults = [{ kind: 'api-error', service: 'apiserver', rate: 0.8, duration: '10s' } as const];
    const { reason } = await cluster.chaos.run({ metadata, spec: { ...spec, faults } });
    expect(reason).toBe('all probes held, within what they tolerate');
  });

  describe.each(Object.entries(cases))('%s [1 of experiments]', (name, { cluster: options, defect, broken, told }) => {
    it('passes', async () => {
      cluster = await startCluster(options);
      const { verdict, reason, rounds } = await cluster.chaos.run(name);
      expect([verdict, reason]).toEqual(['Passed', 'all probes held, within what they tolerate']);
      expect(rounds.filter(({ strikes }) => strikes === 0)).toEqual([]);
    });

    it(`fails with ${defect}`, async () => {
      cluster = await startCluster({ ...options, ...broken });
      const result = await cluster.chaos.run(name);
      expect([result.verdict, result.reason]).toEqual(['Failed', expect.stringMatching(told)]);
      if (name !== 'lost-node') return;
      // The node is back by the end of the run.
      expect(result.problems?.[0]).toMatch(/^At the first failure: .*Node node-\d/);
      expect(await cluster.chaos.report(result)).toContain('<li>At the first failure: ');
    });
  });
});
