import type { Container, Pod } from '@orrery/api/objects';
import {
  hasBegun,
  idleOperatorMessage,
  notRunReason,
  type RunCheck,
  readRunCheck,
  resumeKey,
  runCheckKey,
} from '@orrery/api/simulation';
import type * as cri from '@orrery/proto/cri';
import type { Milliseconds, Task } from '@orrery/runtime';
import type { RunChecks } from '@orrery/service';
import type { WaitingReason } from '../pod-lifecycle/container-statuses.ts';
import type { ReportedRun } from '../pod-lifecycle/reported-runs.ts';
import type { RuntimeContainer } from '../pod-lifecycle/runtime-pod.ts';
import type { NodeContext } from '../pod-workers/node-context.ts';
import type { PodExecution, Probing } from './pod-execution.ts';
import { runCheckOf } from './run-check.ts';
import { ScriptedProbing, scriptOf } from './scripted-probes.ts';
import { SimulationUpdates } from './simulation-updates.ts';

/** A simulated pod, whose behaviour rules and annotations prescribe. */
export class SimulatedExecution implements PodExecution {
  readonly startsWithinCall = true;
  private readonly updates: SimulationUpdates;

  constructor(
    protected readonly context: NodeContext,
    private readonly runChecks: RunChecks,
  ) {
    this.updates = new SimulationUpdates(context.cri);
  }

  probing({ name }: Container, { startedAt }: RuntimeContainer): Probing {
    return new ScriptedProbing(this.context.host, startedAt, name, this.isImported(startedAt));
  }

  update(pod: Pod, running: readonly RuntimeContainer[]): Task<void> {
    return this.updates.send(pod, running);
  }

  /** Records the rule's event. */
  waiting(pod: Pod, { name }: Container): WaitingReason | undefined {
    const scripted = scriptOf(pod, name)?.waiting;
    if (!scripted) return undefined;
    const { event, ...waiting } = scripted;
    if (event) this.context.events.containerEvent(pod, name, 'Warning', event.reason, event.message ?? '');
    return waiting;
  }

  annotate(pod: Pod, container: Container, annotations: Record<string, string>): void {
    const check = this.runCheck(pod, container);
    if (check) annotations[runCheckKey] = JSON.stringify(check);
  }

  started(pod: Pod, { name }: Container, annotations: Record<string, string>): void {
    const check = readRunCheck(annotations);
    // The other failed checks are reported with the container's exit.
    if (check?.operator && !check.isStrict)
      this.context.events.containerEvent(pod, name, 'Warning', notRunReason, idleOperatorMessage(check));
  }

  unreadyFor(pod: Pod, { name }: Container, run: RuntimeContainer): Milliseconds | undefined {
    const after = scriptOf(pod, name)?.readinessAfter;
    const ranFor = this.context.host.clock.now() - run.startedAt;
    if (after === undefined || hasBegun(after, ranFor)) return undefined;
    return after === 'never' ? Number.POSITIVE_INFINITY : after - ranFor;
  }

  startsAnew(_container: Container): boolean {
    return false;
  }

  resumed(config: cri.ContainerConfig, { container, restartCount: _, ...run }: ReportedRun): cri.ContainerConfig {
    config.annotations[resumeKey] = JSON.stringify(run);
    const isReplayed = run.exit || !this.startsAnew(container);
    // Replayed without its image's files, the script of an imported container might fail.
    return isReplayed && this.isImported(run.startedAt) ? { ...config, command: [], args: [] } : config;
  }

  protected runCheck(pod: Pod, container: Container): RunCheck | undefined {
    return runCheckOf(this.runChecks, pod, container);
  }

  private isImported(startedAt: Milliseconds): boolean {
    return startedAt < (this.context.imported?.importedAt ?? 0);
  }
}
