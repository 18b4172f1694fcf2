import type { Container, Pod, Probe } from '@orrery/api/objects';
import type { ContainerScript } from '@orrery/api/simulation';
import type { Milliseconds, Routine, Timer } from '@orrery/runtime';
import type { LocalProcess } from '@orrery/service';
import type { ProbeVerdicts } from '../pod-lifecycle/plan-pod.ts';
import type { RuntimeContainer } from '../pod-lifecycle/runtime-pod.ts';
import type { ProbeTitle } from '../stats/probe-metrics.ts';
import type { ProbeContext } from './probe-context.ts';
import { runProbe } from './probe-run.ts';
import { counted, emptyTally, type ProbeTally } from './probe-tally.ts';
import { importedSuccess, type ProbeKind, scriptedFailure, scriptOf } from './scripted-probes.ts';

const titles: Record<ProbeKind, ProbeTitle> = { startup: 'Startup', liveness: 'Liveness', readiness: 'Readiness' };

/** After a rebuild, startup and readiness probes run this often until they succeed, for at most `hurryMax`. Their failures do not count. */
const hurryPeriod: Milliseconds = 100;
const hurryMax: Milliseconds = 10_000;

/** The container run that is probed, and what is known of it already. */
export interface ProbeStart {
  readonly spec: Container;
  readonly container: RuntimeContainer;
  readonly podIp: string;
  readonly verdicts: ProbeVerdicts;
}

/** Probes one run of one container. The startup probe goes first; until it has succeeded the others wait. */
export class ContainerProbes {
  private readonly tallies = new Map<ProbeKind, ProbeTally>();
  private readonly timers = new Map<ProbeKind, Timer>();
  private readonly spec: Container;
  private readonly container: RuntimeContainer;
  private podIp: string;
  /** Parsed from the pod's annotations by the first probe after an update. */
  private script: ContainerScript | undefined;
  private readonly stopped = new Set<ProbeKind>();
  private readonly context: ProbeContext;
  /** Undefined unless the container runs a local binary. */
  private readonly local: LocalProcess | undefined;
  /** On the clock of `context`. */
  private readonly startedAt: Milliseconds;

  constructor(
    context: ProbeContext,
    private pod: Pod,
    start: ProbeStart,
    private readonly changed: () => void,
  ) {
    this.local = context.localPods?.processOf(start.container.id);
    // A process starts no faster when the cluster's clock is advanced, and does not stop when it is paused.
    this.context = this.local ? { ...context, ...context.real, isSimulated: false } : context;
    this.startedAt = this.local ? this.context.clock.now() : start.container.startedAt;
    this.spec = start.spec;
    this.container = start.container;
    this.podIp = start.podIp;
    for (const kind of ['startup', 'liveness', 'readiness'] as const) {
      this.tallies.set(kind, { ...emptyTally, verdict: start.verdicts[kind] });
    }
    if (this.spec.startupProbe && start.verdicts.startup !== 'success')
      this.schedule('startup', this.spec.startupProbe);
    else this.scheduleOthers();
  }

  update(pod: Pod, podIp: string): void {
    this.pod = pod;
    this.script = undefined;
    this.podIp = podIp;
  }

  verdicts(): ProbeVerdicts {
    const verdict = (kind: ProbeKind) => this.tallies.get(kind)?.verdict ?? 'unknown';
    return { startup: verdict('startup'), liveness: verdict('liveness'), readiness: verdict('readiness') };
  }

  stop(kinds: readonly ProbeKind[] = ['startup', 'liveness', 'readiness']): void {
    for (const kind of kinds) {
      this.stopped.add(kind);
      this.timers.get(kind)?.cancel();
    }
  }

  private scheduleOthers(): void {
    if (this.spec.livenessProbe) this.schedule('liveness', this.spec.livenessProbe);
    if (this.spec.readinessProbe) this.schedule('readiness', this.spec.readinessProbe);
  }

  private schedule(kind: ProbeKind, probe: Probe): void {
    const earliest = this.startedAt + (probe.initialDelaySeconds ?? 0) * 1000;
    const delay = Math.max(0, earliest - this.context.clock.now());
    this.runAfter(delay, kind, probe);
  }

  private runAfter(delay: Milliseconds, kind: ProbeKind, probe: Probe, routine?: Routine): void {
    const isHurried = this.isHurried(kind);
    this.timers.set(
      kind,
      this.context.timers.after(isHurried ? hurryPeriod : delay, () => void this.run(kind, probe, isHurried), routine),
    );
  }

  private isHurried(kind: ProbeKind): boolean {
    if (!this.local?.isRebuilt || kind === 'liveness' || this.tallies.get(kind)?.verdict !== 'unknown') return false;
    return this.context.clock.now() - this.startedAt < hurryMax;
  }

  private async run(kind: ProbeKind, probe: Probe, isHurried: boolean): Promise<void> {
    const startedAt = this.context.clock.monotonic();
    if (this.context.isSimulated) this.script ??= scriptOf(this.pod, this.spec.name);
    const scripted =
      this.script && scriptedFailure(this.script, kind, probe, this.context.clock.now() - this.container.startedAt);
    const isImported = this.context.isSimulated && this.container.startedAt < (this.context.importedAt ?? 0);
    const result =
      scripted ??
      (isImported ? importedSuccess(this.script, probe) : undefined) ??
      (await runProbe(this.context, probe, {
        pod: this.pod,
        container: this.spec,
        containerId: this.container.id,
        podIp: this.podIp,
        timeoutMs: (probe.timeoutSeconds ?? 1) * 1000,
      }));
    const isInDebugger =
      this.local && kind !== 'readiness' && result.kind !== 'success' && (await this.local.isSuspended());
    if (this.stopped.has(kind)) return;
    if (isHurried && result.kind !== 'success') return this.schedule(kind, probe);
    const warn = (reason: string, text: string) =>
      this.context.events.containerEvent(this.pod, this.spec.name, 'Warning', reason, `${titles[kind]} probe ${text}`);
    if (isInDebugger) {
      warn('ProbeWarning', 'failure ignored: a debugger is attached to the process');
      return this.runAfter((probe.periodSeconds ?? 10) * 1000, kind, probe);
    }
    if (result.kind !== 'success')
      warn('Unhealthy', `${result.kind === 'failure' ? 'failed' : 'errored'}: ${result.output}`);
    if (result.warning) warn('ProbeWarning', `warning: ${result.warning}`);
    const spent = this.context.clock.monotonic() - startedAt;
    if (result.kind !== 'error') {
      const outcome = result.kind === 'success' ? 'successful' : 'failed';
      this.context.metrics.count(titles[kind], this.pod, this.spec.name, { outcome, seconds: spent / 1000 });
      this.count(kind, result.kind, probe);
    }
    // The container is being stopped for it.
    if (kind !== 'readiness' && this.tallies.get(kind)?.verdict === 'failure') return;
    const startupIsOver = kind === 'startup' && this.tallies.get(kind)?.verdict === 'success';
    if (startupIsOver) {
      this.scheduleOthers();
      return;
    }
    const period = (probe.periodSeconds ?? 10) * 1000;
    const isSteady =
      this.context.isSimulated &&
      result.kind === 'success' &&
      !result.warning &&
      this.tallies.get(kind)?.verdict === 'success';
    this.runAfter(Math.max(0, period - spent), kind, probe, isSteady ? this.routine(kind, period, spent) : undefined);
  }

  /** Probes that an advance skips count as the last one did. */
  private routine(kind: ProbeKind, period: Milliseconds, spent: Milliseconds): Routine {
    const result = { outcome: 'successful', seconds: spent / 1000 } as const;
    return {
      period,
      onSkipped: (runs) => this.context.metrics.count(titles[kind], this.pod, this.spec.name, result, runs),
    };
  }

  private count(kind: ProbeKind, result: 'success' | 'failure', probe: Probe): void {
    const before = this.tallies.get(kind) ?? emptyTally;
    const after = counted(before, result, probe);
    this.tallies.set(kind, after);
    if (after.verdict !== before.verdict) this.changed();
  }
}
