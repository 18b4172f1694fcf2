import type { Milliseconds } from '@orrery/runtime';
import type { ChaosCluster } from './cluster/chaos-cluster.ts';
import { endFaults, tryOrder } from './cluster/instance-orders.ts';
import { checkExperiment, type NamedExperiment } from './description/experiment.ts';
import { checkFault, type Fault } from './description/fault.ts';
import type { ExperimentResult } from './description/result.ts';
import { ExperimentRun, type RunOptions } from './experiment/experiment-run.ts';
import { playFault, type RoundListener } from './faults/injection.ts';
import { checkTargets } from './faults/targets.ts';
import { readyExperiment } from './library/ready-experiments.ts';

export interface InjectOptions extends RoundListener {
  /** Decides whom and what the fault strikes. Default 1. */
  readonly seed?: number | string;
  /** Names it in `strikesOf`. Default: a random one. */
  readonly id?: string;
  /** Ends it early. */
  readonly signal?: AbortSignal;
}

/** A fault that an instance has now. */
export interface ActiveFault {
  /** As `orrery status` names it. */
  readonly instance: string;
  /** The fault as text. */
  readonly fault: string;
  /** Until it expires. */
  readonly remaining: Milliseconds;
  /** How often it has struck so far. */
  readonly strikes: number;
}

/** What the command line and tests do to a cluster. */
export class Chaos {
  constructor(readonly cluster: ChaosCluster) {}

  /** For callers that do not wait for a delayed fault: throws the `ChaosError` that `inject` would reject with at once. */
  check(value: unknown, path?: string): Fault {
    const fault = checkFault(value, path);
    checkTargets(this.cluster, fault);
    return fault;
  }

  /** Resolves when the last round of the fault is over. Throws `ChaosError`. */
  async inject(
    fault: Fault,
    {
      seed = 1,
      id = this.cluster.host.ids.suffix(8),
      signal = new AbortController().signal,
      ...listener
    }: InjectOptions = {},
  ): Promise<void> {
    await playFault(
      this.cluster,
      { fault: checkFault(fault), id: `${id}/`, seed: `${seed}`, namespace: 'default', signal },
      listener,
    );
  }

  /** Runs an experiment, or the ready one of that name. Throws `ChaosError` for one that is described wrongly. */
  async run(experiment: NamedExperiment | string, options?: RunOptions): Promise<ExperimentResult> {
    const checked = checkExperiment(typeof experiment === 'string' ? readyExperiment(experiment) : experiment);
    return new ExperimentRun(this.cluster, checked, options).run();
  }

  /** `silent`: instances that do not answer, such as a paused process. */
  async active(): Promise<{ readonly faults: ActiveFault[]; readonly silent: string[] }> {
    const { cluster } = this;
    const answers = await Promise.all(
      cluster.instances.map(async (one) => ({
        instance: one.unit,
        response: await tryOrder(cluster, one, { $case: 'list', value: {} }),
      })),
    );
    const faults = answers.flatMap(({ instance, response }) =>
      (response?.faults ?? []).map(({ text, remainingMs, strikes }) => ({
        instance,
        fault: text,
        remaining: remainingMs,
        strikes,
      })),
    );
    return { faults, silent: answers.filter(({ response }) => !response).map(({ instance }) => instance) };
  }

  /** The strikes of a fault's current round, at the instances that it targets. */
  async strikesOf(id: string, targets: readonly string[]): Promise<number> {
    const instances = this.cluster.instances.filter(({ unit }) => targets.includes(unit));
    const responses = await Promise.all(
      instances.map((one) => tryOrder(this.cluster, one, { $case: 'list', value: {} })),
    );
    const faults = responses.flatMap((response) => response?.faults ?? []);
    return faults.reduce((sum, fault) => sum + (fault.id.startsWith(`${id}/`) ? fault.strikes : 0), 0);
  }

  /** Ends the faults that instances have now, whoever has sent them. */
  async endAll(): Promise<void> {
    await endFaults(this.cluster, '');
  }
}
