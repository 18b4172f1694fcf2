import { formatDuration, type Milliseconds, sleepOrStop } from '@orrery/runtime';
import type { Chaos } from '../../chaos.ts';
import type { ServiceInstance } from '../../cluster/chaos-cluster.ts';
import { problemOfInstance } from '../../cluster/instance-orders.ts';
import { pollUntil } from '../../cluster/poll-until.ts';
import { millisecondsOf } from '../../description/check-value.ts';
import type { NamedExperiment } from '../../description/experiment.ts';
import { durationOf, type Fault } from '../../description/fault.ts';
import type { ExperimentResult } from '../../description/result.ts';
import { ExperimentRun } from '../../experiment/experiment-run.ts';
import { cellFault, chooseTarget } from './cell-target.ts';
import { faultTimeMin } from './judge-cell.ts';
import { judgeExperimentCell } from './judge-experiment-cell.ts';
import { isUsers, noFault } from './matrix-plan.ts';
import { recoveryTime } from './matrix-probes.ts';
import { type CellRunner, isFailure } from './matrix-result.ts';

/** `user=NAME` or `userAgent=PATTERN`, as the fields of a fault. */
export function clientOf(operand: string): Pick<Fault, 'user' | 'userAgent'> | undefined {
  const [, field, name] = /^(user|userAgent)=(.+)$/s.exec(operand) ?? [];
  return field === undefined ? undefined : { [field]: name };
}

/** Runs the user's experiment in each cell, with the cell's fault in place of its own. */
export class ExperimentCells implements CellRunner {
  private readonly duration: Milliseconds;

  /** By default, a fault outlasts the last change. */
  constructor(
    private readonly chaos: Chaos,
    private readonly candidates: readonly ServiceInstance[],
    private readonly experiment: NamedExperiment,
    duration: string | undefined,
    private readonly signal: AbortSignal,
  ) {
    const times = (experiment.spec.changes ?? []).map(({ after }) => millisecondsOf(after));
    this.duration = millisecondsOf(duration, Math.max(0, ...times) + faultTimeMin);
  }

  async run(service: string, fault: string) {
    const { chaos, signal, experiment } = this;
    const { cluster } = chaos;
    const client = clientOf(service);
    const struck = client ? undefined : (await chooseTarget(cluster, service, this.candidates)).struck;
    const aimed = struck ? cellFault(fault, struck) : ({ kind: fault, ...client } as Fault);
    const faults = fault === noFault ? [] : [this.timed(aimed)];
    const instance = struck?.unit ?? service;
    const metadata = { name: `${experiment.metadata.name}: ${fault} ${instance}` };
    const spec = { ...experiment.spec, faults };
    const run = new ExperimentRun(cluster, { metadata, spec }, { signal, awaitsConsumers: true });
    const result = await run.run();
    const sickness =
      struck && run.hasBegun ? await this.sicknessOf(struck, isFailed(result) ? 0 : recoveryTime) : undefined;
    signal.throwIfAborted();
    const cell = judgeExperimentCell({ service, fault, instance, result, sickness, overload: cluster.overload?.() });
    if (!run.hasBegun) return { cell, end: `the experiment could not begin: ${result.reason}` };
    if (fault === noFault && isFailure(cell)) return { cell, end: 'the experiment fails without any fault' };
    if (struck && isFailed(result, sickness)) await this.restart(struck);
    return { cell };
  }

  private timed(fault: Fault): Fault {
    return durationOf(fault) > 0 ? { ...fault, duration: formatDuration(this.duration) } : fault;
  }

  private async sicknessOf(struck: ServiceInstance, timeout: Milliseconds): Promise<string | undefined> {
    const { cluster } = this.chaos;
    let problem: string | undefined;
    await pollUntil(cluster, { timeout, interval: 250, signal: this.signal }, async () => {
      problem = await problemOfInstance(cluster, struck);
      return problem === undefined;
    });
    return problem;
  }

  /** So that the next cell is not charged with what this one has broken. If that fails, the next one has no steady state. */
  private async restart(struck: ServiceInstance): Promise<void> {
    if (!isUsers(struck.service)) return;
    const { chaos, signal } = this;
    await chaos.inject({ kind: 'kill', instance: struck.unit }, { signal }).catch((error: unknown) => {
      chaos.cluster.host.logger.warn(`${struck.unit} could not be restarted`, { error });
    });
    // It responds for a moment longer.
    await sleepOrStop(chaos.cluster.host.timers, 1_000, signal);
    await this.sicknessOf(struck, recoveryTime);
  }
}

function isFailed({ verdict }: ExperimentResult, sickness?: string): boolean {
  return verdict === 'Failed' || sickness !== undefined;
}
