import { apiVersionOf, SimulatedPodRule, type SimulatedPodRuleSpec } from '@orrery/api/objects';
import type { Snapshot } from '@orrery/control';
import { type WithMilliseconds, withDurationTexts } from './duration-texts.ts';
import type { TestCluster } from './test-cluster.ts';

const durationFields = ['startDelay', 'readyAfter', 'exitAfter', 'stopDelay', 'logEvery'] as const;

export type TestPodRule = WithMilliseconds<SimulatedPodRuleSpec, (typeof durationFields)[number]>;

/** A SimulatedPodRule that a test has created. */
export interface SimulationRule {
  /** The name of its SimulatedPodRule. */
  readonly name: string;
  /** Running containers go back to what their commands and the other rules say. Twice is fine. */
  remove(): Promise<void>;
}

/** The work of `cluster.simulate`. Rules are numbered, so that a later one overrides an earlier one. */
export class Simulation {
  private count = 0;

  constructor(private readonly cluster: Pick<TestCluster, 'api' | 'apply' | 'settle'>) {}

  /** New rules must not take the names of those that come with a snapshot. */
  continueAfter({ objects }: Snapshot): void {
    for (const { key } of objects) {
      const [, number = 0] = /\/simulatedpodrules\/_\/rule-(\d{6})$/.exec(key) ?? [];
      this.count = Math.max(this.count, Number(number));
    }
  }

  async add(rule: TestPodRule): Promise<SimulationRule> {
    const spec = withDurationTexts(rule, durationFields);
    const { cluster } = this;
    const name = `rule-${String(++this.count).padStart(6, '0')}`;
    await cluster.apply({
      apiVersion: apiVersionOf(SimulatedPodRule),
      kind: 'SimulatedPodRule',
      metadata: { name },
      spec,
    });
    const remove = async () => {
      await cluster.settle(cluster.api.delete(SimulatedPodRule, { namespace: '', name }));
    };
    return { name, remove };
  }
}
