import { CustomResourceDefinition, keyOf, nextCronTime, parseCronSchedule } from '@orrery/api/objects';
import { createInformers, type Informer, type Informers } from '@orrery/client';
import { isConditionTrue } from '@orrery/controller';
import { formatTime, type Milliseconds, parseTime, sleepOrStop } from '@orrery/runtime';
import type { ChaosCluster } from '../cluster/chaos-cluster.ts';
import { patiently } from '../cluster/patiently.ts';
import { messageOf } from '../description/chaos-error.ts';
import { checkExperiment, Experiment } from '../description/experiment.ts';
import { clearRun, ExperimentRun, runNamespace } from '../experiment/experiment-run.ts';

type Status = NonNullable<Experiment['status']>;

/** After a failure, and as the longest wait for a schedule. */
const retryPause: Milliseconds = 1_000;
const idlePause: Milliseconds = 60_000;

/** Runs the Experiments of a cluster, one at a time so that none spoils another's verdict. A cluster has one such controller. */
export class ExperimentController {
  private readonly stopping = new AbortController();
  private readonly informers: Informers;
  private readonly experiments: Informer<Experiment>;
  private changed = new AbortController();
  private current: { readonly experiment: Experiment; readonly outdated: AbortController } | undefined;
  private working: Promise<void> | undefined;

  /** `listener` is told of each status that it writes. */
  constructor(
    private readonly cluster: ChaosCluster,
    private readonly listener?: (name: string, status: Status) => void,
    /** Without it, whoever may write Experiments could run commands on the controller's host. */
    private readonly allowsCommands = false,
  ) {
    this.informers = createInformers({ api: cluster.api, host: cluster.host });
    this.experiments = this.informers.for(Experiment);
  }

  /** Applies the CustomResourceDefinition, and resolves when Experiments are taken. */
  async start(): Promise<void> {
    await this.define();
    this.experiments.onChange(() => this.onChange());
    await this.informers.start();
    this.working = this.work();
  }

  /** A running experiment ends as `Aborted`. May be called twice. */
  async stop(): Promise<void> {
    this.stopping.abort();
    await this.working;
    await this.informers.stop();
  }

  private async define(): Promise<void> {
    const { cluster } = this;
    const { signal } = this.stopping;
    const key = { namespace: '', name: Experiment.definition.metadata.name ?? '' };
    const patch = { type: 'apply', body: Experiment.definition, force: true } as const;
    const apply = () => cluster.api.patch(CustomResourceDefinition, key, patch, { fieldManager: 'orrery-chaos' });
    while (
      !signal.aborted &&
      !isConditionTrue((await patiently(cluster, signal, apply)).status?.conditions, 'Established')
    ) {
      await sleepOrStop(cluster.host.timers, 100, signal);
    }
  }

  private onChange(): void {
    this.changed.abort();
    if (this.current === undefined) return;
    const { experiment, outdated } = this.current;
    if (!isSame(this.experiments.lister.get(keyOf(experiment)), experiment)) outdated.abort();
  }

  private async work(): Promise<void> {
    const { timers, logger } = this.cluster.host;
    const { signal } = this.stopping;
    while (!signal.aborted) {
      this.changed = new AbortController();
      const wait = await this.step().catch((error: unknown) => {
        logger.warn('an experiment was not run', { error });
        return retryPause;
      });
      if (wait > 0)
        await sleepOrStop(timers, Math.min(wait, idlePause), AbortSignal.any([signal, this.changed.signal]));
    }
  }

  /** Does the next thing that is due, and answers how long nothing else is. */
  private async step(): Promise<Milliseconds> {
    const all = this.experiments.lister.list().filter(({ metadata }) => metadata.deletionTimestamp === undefined);
    const orphan = all.find(({ status }) => status?.phase === 'Running');
    if (orphan) {
      await clearRun(this.cluster, runIdOf(orphan), this.stopping.signal);
      await this.finish(orphan, { phase: 'Aborted', reason: 'its controller ended while it ran' });
      return 0;
    }
    const [next] = all
      .map((experiment) => ({ experiment, at: dueAt(experiment) }))
      .sort(
        (one, other) => one.at - other.at || one.experiment.metadata.name.localeCompare(other.experiment.metadata.name),
      );
    const wait = (next?.at ?? Infinity) - this.cluster.host.clock.now();
    if (next && wait <= 0) await this.run(next.experiment);
    return wait;
  }

  private async run(found: Experiment): Promise<void> {
    const status = {
      phase: 'Running',
      run: (found.status?.run ?? 0) + 1,
      observedGeneration: found.metadata.generation,
    } as const;
    const experiment = await this.cluster.api.updateStatus(Experiment, { ...found, status });
    this.listener?.(experiment.metadata.name, status);
    try {
      checkExperiment(experiment);
    } catch (error) {
      return this.finish(experiment, { phase: 'Inconclusive', reason: messageOf(error) });
    }
    const outdated = new AbortController();
    this.current = { experiment, outdated };
    this.onChange();
    const signal = AbortSignal.any([this.stopping.signal, outdated.signal]);
    const cluster = this.cluster.survey ? { ...this.cluster, ...(await this.cluster.survey()) } : this.cluster;
    const result = await new ExperimentRun(cluster, experiment, {
      signal,
      id: runIdOf(experiment),
      rejectsCommands: !this.allowsCommands,
    }).run();
    this.current = undefined;
    await this.finish(experiment, { phase: result.verdict, reason: result.reason, result });
  }

  /** Returns when the cache has the status, or the experiment would be taken for an orphan. */
  private async finish(experiment: Experiment, outcome: Status): Promise<void> {
    const { cluster, experiments } = this;
    const { signal } = this.stopping;
    const { run, observedGeneration } = experiment.status ?? {};
    const status = { ...outcome, run, observedGeneration, finishedAt: formatTime(cluster.host.clock.now()) };
    const written = await patiently(cluster, signal, async () => {
      const newest = await cluster.api.get(Experiment, keyOf(experiment));
      const isRunning = newest?.metadata.uid === experiment.metadata.uid && newest.status?.phase === 'Running';
      return isRunning ? cluster.api.updateStatus(Experiment, { ...newest, status }) : undefined;
    });
    this.listener?.(experiment.metadata.name, status);
    if (written === undefined) await sleepOrStop(cluster.host.timers, retryPause, signal);
    else if (!signal.aborted) await experiments.caughtUp(written.metadata.resourceVersion, signal);
  }
}

/** When an experiment is to run next. One whose schedule cannot be read runs once, and is told so. */
export function dueAt({ metadata, spec, status }: Experiment): Milliseconds {
  const created = parseTime(metadata.creationTimestamp) ?? 0;
  const once = status?.observedGeneration === metadata.generation ? Number.MAX_VALUE : created;
  if (spec.schedule === undefined) return once;
  try {
    const last = parseTime(status?.finishedAt ?? '') ?? created;
    return nextCronTime(parseCronSchedule(spec.schedule), last) ?? Number.MAX_VALUE;
  } catch {
    return once;
  }
}

/** Follows from the object, so that the next controller finds what a dead one has left. */
function runIdOf({ metadata, status }: Experiment): string {
  return `${metadata.uid.slice(0, 8)}-${status?.run ?? 0}`;
}

/** The namespace of an Experiment's last run, by which the history knows that run. */
export function runNamespaceOf(experiment: Experiment): string {
  return runNamespace(runIdOf(experiment));
}

function isSame(one: Experiment | undefined, { metadata }: Experiment): boolean {
  const { uid, generation, deletionTimestamp } = one?.metadata ?? {};
  return uid === metadata.uid && generation === metadata.generation && deletionTimestamp === undefined;
}
