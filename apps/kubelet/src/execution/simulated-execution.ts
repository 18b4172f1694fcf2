import type { Container, Pod } from '@orrery/api/objects';
import {
  fileAccessKey,
  hasBegun,
  idleOperatorMessage,
  isAllowedSimulated,
  notRunReason,
  type RunCheck,
  readRunCheck,
  resumeKey,
  runCheckKey,
  strictExecKey,
} from '@orrery/api/simulation';
import type * as cri from '@orrery/proto/cri';
import type { Milliseconds, Task } from '@orrery/runtime';
import type { RunChecks } from '@orrery/service';
import type { WaitingReason } from '../pod-lifecycle/container-statuses.ts';
import { plannedContainersOf } from '../pod-lifecycle/pod-shape.ts';
import type { ReportedRun } from '../pod-lifecycle/reported-runs.ts';
import type { RuntimeContainer } from '../pod-lifecycle/runtime-pod.ts';
import type { NodeContext } from '../pod-workers/node-context.ts';
import { fileAccessOf } from './file-access.ts';
import { PodExecution, type Probing } from './pod-execution.ts';
import { removeWrittenFiles, resumeSandbox } from './resume-sandboxes.ts';
import { runCheckOf } from './run-check.ts';
import { ScriptedProbing, scriptOf } from './scripted-probes.ts';
import type { SimulationNotices } from './simulation-notices.ts';
import { SimulationUpdates } from './simulation-updates.ts';

/** What the simulated pods of a node share. */
export interface SimulatedNode {
  readonly runChecks: RunChecks;
  readonly podsOutliveRuntime: boolean;
  readonly notices: SimulationNotices;
}

/** A simulated pod, whose behaviour rules and annotations prescribe. */
export class SimulatedExecution extends PodExecution {
  readonly startsWithinCall = true;
  private readonly updates: SimulationUpdates;

  constructor(
    protected readonly context: NodeContext,
    private readonly node: SimulatedNode,
  ) {
    super();
    this.updates = new SimulationUpdates(context.cri);
  }

  probing({ name }: Container, { startedAt }: RuntimeContainer): Probing {
    return new ScriptedProbing(this.context.host, startedAt, name, this.isImported(startedAt));
  }

  override update(pod: Pod, running: readonly RuntimeContainer[]): Task<void> {
    return this.updates.send(pod, running);
  }

  /** Records the rule's event. */
  override waiting(pod: Pod, { name }: Container): WaitingReason | undefined {
    const scripted = scriptOf(pod, name)?.waiting;
    if (!scripted) return undefined;
    const { event, ...waiting } = scripted;
    if (event) this.context.events.containerEvent(pod, name, 'Warning', event.reason, event.message ?? '');
    return waiting;
  }

  override annotate(pod: Pod, container: Container, annotations: Record<string, string>): void {
    const check = this.runCheck(pod, container);
    if (check) annotations[runCheckKey] = JSON.stringify(check);
    if (this.node.runChecks === 'strict' && !isAllowedSimulated(pod, container))
      annotations[strictExecKey] = container.image ?? '';
    const access = fileAccessOf(pod, container);
    if (access) annotations[fileAccessKey] = JSON.stringify(access);
  }

  override started(pod: Pod, container: Container, annotations: Record<string, string>): void {
    const { name } = container;
    const hasNotices = this.node.runChecks !== 'off';
    if (hasNotices && this.isSimulated(container) && !isAllowedSimulated(pod, container))
      this.node.notices.report(this.context.events, pod, container);
    const check = readRunCheck(annotations);
    // The other failed checks are reported with the container's exit.
    if (check?.operator && !check.isStrict)
      this.context.events.containerEvent(pod, name, 'Warning', notRunReason, idleOperatorMessage(check));
  }

  override unreadyFor(pod: Pod, { name }: Container, run: RuntimeContainer): Milliseconds | undefined {
    const after = scriptOf(pod, name)?.readinessAfter;
    const ranFor = this.context.host.clock.now() - run.startedAt;
    if (after === undefined || hasBegun(after, ranFor)) return undefined;
    return after === 'never' ? Number.POSITIVE_INFINITY : after - ranFor;
  }

  override startsAnew(container: Container): boolean {
    return !this.isSimulated(container);
  }

  override async resumeSandbox(pod: Pod): Promise<boolean> {
    const continues = this.node.podsOutliveRuntime || pod.spec.restartPolicy === 'Never';
    if (!continues || !plannedContainersOf(pod).every((one) => this.isSimulated(one))) return false;
    await removeWrittenFiles(this.context, pod);
    return resumeSandbox(this.context, pod);
  }

  override resumed(
    config: cri.ContainerConfig,
    { container, restartCount: _, ...run }: ReportedRun,
  ): cri.ContainerConfig {
    config.annotations[resumeKey] = JSON.stringify(run);
    const isReplayed = run.exit || !this.startsAnew(container);
    // Replayed without its image's files, the script of an imported container might fail.
    return isReplayed && this.isImported(run.startedAt) ? { ...config, command: [], args: [] } : config;
  }

  protected isSimulated(_container: Container): boolean {
    return true;
  }

  protected runCheck(pod: Pod, container: Container): RunCheck | undefined {
    return runCheckOf(this.node.runChecks, pod, container);
  }

  private isImported(startedAt: Milliseconds): boolean {
    return startedAt < (this.context.imported?.importedAt ?? 0);
  }
}
