import type { Container, Pod, Probe } from '@orrery/api/objects';
import type { Milliseconds, Routine, Timer } from '@orrery/runtime';
import type { ProbeKind, Probing } from '../execution/pod-execution.ts';
import type { ProbeVerdicts } from '../pod-lifecycle/plan-pod.ts';
import type { RuntimeContainer } from '../pod-lifecycle/runtime-pod.ts';
import type { ProbeTitle } from '../stats/probe-metrics.ts';
import type { ProbeContext } from './probe-context.ts';
import { runProbe } from './probe-run.ts';
import { counted, emptyTally, type ProbeTally } from './probe-tally.ts';

const titles: Record<ProbeKind, ProbeTitle> = { startup: 'Startup', liveness: 'Liveness', readiness: 'Readiness' };

/** After a rebuild or a restore, startup and readiness probes run this often until they succeed, for at most `hurryMax`. Their failures do not count. */
const hurryPeriod: Milliseconds = 100;
const hurryPeriodMax: Milliseconds = 500;
const hurryMax: Milliseconds = 10_000;

/** The container run that is probed, and what is known of it already. */
export interface ProbeStart {
  readonly spec: Container;
  readonly container: RuntimeContainer;
  readonly podIp: string;
  readonly probing: Probing;
  readonly verdicts: ProbeVerdicts;
}

/** Probes one run of one container. The startup probe goes first; until it has succeeded the others wait. */
export class ContainerProbes {
  private readonly tallies = new Map<ProbeKind, ProbeTally>();
  private readonly timers = new Map<ProbeKind, Timer>();
  private readonly spec: Container;
  private readonly container: RuntimeContainer;
  private podIp: string;
  private hurryDelay = hurryPeriod;
  private readonly stopped = new Set<ProbeKind>();
  private readonly context: ProbeContext;
  private readonly probing: Probing;

  constructor(
    context: ProbeContext,
    private pod: Pod,
    start: ProbeStart,
    private readonly changed: () => void,
  ) {
    const { clock, timers } = start.probing.time;
    this.probing = start.probing;
    this.context = timers === context.timers ? context : { ...context, clock, timers };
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
    const earliest = this.probing.startedAt + (probe.initialDelaySeconds ?? 0) * 1000;
    const delay = Math.max(0, earliest - this.context.clock.now());
    this.runAfter(delay, kind, probe);
  }

  private runAfter(delay: Milliseconds, kind: ProbeKind, probe: Probe, routine?: Routine): void {
    const isHurried = this.isHurried(kind);
    this.timers.set(
      kind,
      this.context.timers.after(
        isHurried ? this.hurryDelay : delay,
        () => void this.run(kind, probe, isHurried),
        routine,
      ),
    );
  }

  private isHurried(kind: ProbeKind): boolean {
    if (!this.probing.isRebuilt || kind === 'liveness' || this.tallies.get(kind)?.verdict !== 'unknown') return false;
    return this.context.clock.now() - this.probing.startedAt < hurryMax;
  }

  private async run(kind: ProbeKind, probe: Probe, isHurried: boolean): Promise<void> {
    const { savePause } = this.context;
    if (savePause.end) return this.runAfterSave(kind, probe);
    const { endedCount } = savePause;
    const startedAt = this.context.clock.monotonic();
    const result =
      this.probing.prescribed?.(this.pod, kind, probe) ??
      (await runProbe(this.context, probe, {
        pod: this.pod,
        container: this.spec,
        containerId: this.container.id,
        podIp: this.podIp,
        timeoutMs: (probe.timeoutSeconds ?? 1) * 1000,
      }));
    const isInDebugger =
      this.probing.isInDebugger &&
      kind !== 'readiness' &&
      result.kind !== 'success' &&
      (await this.probing.isInDebugger());
    if (this.stopped.has(kind)) return;
    if (savePause.end || savePause.endedCount !== endedCount) return this.runAfterSave(kind, probe);
    const spent = this.context.clock.monotonic() - startedAt;
    if (isHurried && result.kind !== 'success') {
      // Costly probes in quick succession would take the CPU from the program that they wait for.
      this.hurryDelay = Math.min(Math.max(hurryPeriod, 2 * spent), hurryPeriodMax);
      return this.schedule(kind, probe);
    }
    const warn = (reason: string, text: string) =>
      this.context.events.containerEvent(this.pod, this.spec.name, 'Warning', reason, `${titles[kind]} probe ${text}`);
    if (isInDebugger) {
      warn('ProbeWarning', 'failure ignored: a debugger is attached to the process');
      return this.runAfter((probe.periodSeconds ?? 10) * 1000, kind, probe);
    }
    if (result.kind !== 'success')
      warn(
        'Unhealthy',
        `${result.kind === 'failure' ? 'failed' : 'errored and resulted in unknown state'}: ${result.output}`,
      );
    if (result.warning) warn('ProbeWarning', `warning: ${result.warning}`);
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
      this.probing.isRepeatable &&
      result.kind === 'success' &&
      !result.warning &&
      this.tallies.get(kind)?.verdict === 'success';
    this.runAfter(Math.max(0, period - spent), kind, probe, isSteady ? this.routine(kind, period, spent) : undefined);
  }

  /** A frozen container fails every probe, and may need a moment to catch up with the time that it has missed. */
  private async runAfterSave(kind: ProbeKind, probe: Probe): Promise<void> {
    await this.context.savePause.end;
    if (!this.stopped.has(kind)) this.runAfter((probe.periodSeconds ?? 10) * 1000, kind, probe);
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
