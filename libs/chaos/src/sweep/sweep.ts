import type { Chaos } from '../chaos.ts';
import type { ChaosCluster, ServiceInstance } from '../cluster/chaos-cluster.ts';
import { leaderAmong } from '../cluster/instance-orders.ts';
import { ChaosError } from '../description/chaos-error.ts';
import { checkDurations } from '../description/check-value.ts';
import type { NamedExperiment } from '../description/experiment.ts';
import { instancesNamed } from '../faults/targets.ts';
import { obstacleTo } from '../faults/within-reach.ts';
import { web } from '../library/ready-experiments.ts';
import { replacementTime } from '../probes/replacement-question.ts';
import { hasLostWrite, type SweepRow } from './sweep-table.ts';

export interface SweepOptions {
  /** Default: all. */
  readonly services?: readonly string[];
  /** Of each freeze and partition. */
  readonly duration: string;
  /** As in an Experiment. Default true. */
  readonly strict?: boolean | undefined;
  readonly signal?: AbortSignal;
  /** Gets the instances of other hosts that are left out. */
  warned?(warning: string): void;
}

/** Kills, freezes and partitions one instance of each service on each host in turn, under writes and pod starts. Throws `ChaosError`. */
export async function* sweep(chaos: Chaos, options: SweepOptions): AsyncGenerator<SweepRow> {
  const { cluster } = chaos;
  const { duration, signal } = options;
  checkDurations({ duration }, 1_000);
  const chosen = sweptInstances(cluster, options);
  const clustered = cluster.instances.filter(
    ({ service, host }) => service.name === 'nats' && host?.isServer !== false,
  );
  const isLoneBroker = (one: ServiceInstance) =>
    one.service.name === 'nats' && !(clustered.length > 1 && clustered.includes(one));
  for (const instances of Map.groupBy(chosen, ({ service, host }) => `${service.name} ${host?.node}`).values()) {
    for (const fault of ['kill', 'freeze', 'partition'] as const) {
      // A single NATS server has no others to be cut off from.
      if (fault === 'partition' && instances.some(isLoneBroker)) continue;
      const instance = ((await leaderAmong(cluster, instances)) ?? instances[0])?.unit ?? '';
      const result = await chaos.run(experimentOf(instance, fault, options), {
        signal,
        settleTime: replacementTime + 1_000,
        awaitsConsumers: true,
        skipsLeftovers: true,
      });
      yield { service: instances[0]?.service.name ?? '', instance, fault, result };
      // The faults of a cluster that has not recovered would be blamed on the next service.
      const isUnsteady = !hasLostWrite(result) && result.probes.some(({ objection }) => objection);
      const { stalled = [], unavailable = [] } = result.events ?? {};
      if (isUnsteady || stalled.length + unavailable.length > 0 || signal?.aborted)
        throw new ChaosError(`the sweep has ended early, at ${result.name}: ${result.reason}`);
    }
  }
}

/** The instances of the chosen services that can be killed. Throws `ChaosError`. */
export function sweptInstances(
  cluster: ChaosCluster,
  { services = [], warned }: Pick<SweepOptions, 'services' | 'warned'>,
): ServiceInstance[] {
  const selected =
    services.length > 0
      ? [...new Set(services)].flatMap((name) => instancesNamed(cluster, name, 'service'))
      : cluster.instances;
  const chosen = selected.filter((one) => !obstacleTo('kill', one));
  if (chosen.some(({ ownProcess }) => !ownProcess) || (chosen.length === 0 && selected.length > 0))
    throw new ChaosError('a sweep kills processes: start the cluster with --processes or --topology ha');
  for (const one of selected)
    if (!chosen.includes(one)) warned?.(`the sweep leaves out ${one.unit}, which ${obstacleTo('kill', one)}`);
  return chosen;
}

function experimentOf(instance: string, kind: SweepRow['fault'], { duration, strict }: SweepOptions): NamedExperiment {
  return {
    metadata: { name: `${kind} ${instance}` },
    spec: {
      question: `What stops after a ${kind} of ${instance}, and is a write lost?`,
      setup: [web(1)],
      faults: [{ kind, instance, ...(kind !== 'kill' && { duration }) }],
      probes: [{ kind: 'writes' }, { kind: 'replacement', podLabels: 'app=web' }, { kind: 'services' }],
      interval: '500ms',
      strict,
    },
  };
}
