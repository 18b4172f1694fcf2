import { type Milliseconds, sleepOrStop } from '@orrery/runtime';
import { answerTimeout, type ChaosCluster } from '../cluster/chaos-cluster.ts';
import { ChaosError } from '../description/chaos-error.ts';
import { millisecondsOf } from '../description/check-value.ts';
import type { Probe } from '../description/probe.ts';
import { type Attempt, ProbeLoop } from './probe-loop.ts';
import { ProbeTrack } from './probe-track.ts';
import type { Answer } from './question.ts';
import { type ProbePlace, questionOf } from './questions.ts';

/** A question of several requests that has not ended by then counts as unanswered. */
const timeout: Milliseconds = answerTimeout + 1_000;

/** The probes of one run, each asking at its own pace. */
export class RunningProbes {
  readonly tracks: ProbeTrack[] = [];
  /** Called after each answer of a probe that has failed for good. */
  onObjection: (() => void) | undefined;
  /** Why what a probe reads now may be out of date. */
  staleness: ((probe: Probe, answer: Answer) => string | undefined) | undefined;
  private readonly loops: ProbeLoop[] = [];
  private readonly asked = new Set<ProbeTrack>();
  private mistake: string | undefined;
  private onAnswer: (() => void) | undefined;

  constructor(
    private readonly cluster: ChaosCluster,
    private readonly interval: Milliseconds,
  ) {}

  /** Throws `ChaosError`. */
  start(probes: readonly Probe[], place: Omit<ProbePlace, 'index'>): void {
    const { cluster, interval } = this;
    for (const [index, probe] of probes.entries()) {
      const question = questionOf(cluster, probe, { ...place, index });
      const isStrict = ['url', 'command', 'prometheus', 'budget'].includes(probe.kind);
      const tolerance = millisecondsOf(probe.tolerate, isStrict ? 0 : Infinity);
      const within = probe.within === undefined ? undefined : millisecondsOf(probe.within);
      const track = new ProbeTrack(question.claim, tolerance, interval, within);
      const ended = (attempt: Required<Attempt>) => this.note(probe, track, attempt);
      const loop = new ProbeLoop(cluster.host, question, { interval, timeout, ended });
      this.tracks.push(track);
      this.loops.push(loop);
      loop.start();
    }
  }

  /** Before the faults, when those with `within` need only have been asked. Throws `ChaosError` for a probe that is described wrongly. */
  async areSteady(patience: Milliseconds, signal: AbortSignal): Promise<boolean> {
    const isSteady = await this.until(patience, signal, (track, since) =>
      track.within === undefined ? track.holdsSince(since) : this.asked.has(track),
    );
    if (this.mistake !== undefined) throw new ChaosError(this.mistake);
    return isSteady;
  }

  /** Whether all probes come to hold at one time, within `patience` and by questions that are put from now on. A violation ends the wait. */
  allHold(patience: Milliseconds, signal: AbortSignal): Promise<boolean> {
    const longest = Math.max(patience, ...this.tracks.map(({ within = 0 }) => within));
    return this.until(longest, signal, (track, since) => track.holdsSince(since));
  }

  private async until(
    patience: Milliseconds,
    signal: AbortSignal,
    holds: (track: ProbeTrack, since: Milliseconds) => boolean,
  ): Promise<boolean> {
    const { clock, timers } = this.cluster.host;
    const since = clock.now();
    const hold = () => this.tracks.every((track) => holds(track, since));
    const decided = new AbortController();
    this.onAnswer = () => {
      if (hold() || this.mistake !== undefined || this.tracks.some((track) => track.isViolated)) decided.abort();
    };
    await sleepOrStop(timers, patience, AbortSignal.any([signal, decided.signal]));
    this.onAnswer = undefined;
    return hold();
  }

  async stop(): Promise<void> {
    await Promise.all(this.loops.map((loop) => loop.stop()));
  }

  private note(probe: Probe, track: ProbeTrack, { askedAt, answer }: Required<Attempt>): void {
    const message = answer.state === 'ok' && this.staleness?.(probe, answer);
    track.note(message ? { state: 'unknown', message } : answer, askedAt, answer.at);
    if (answer.isMistake && !this.asked.has(track)) this.mistake ??= `"${track.claim}": ${answer.message}`;
    this.asked.add(track);
    if (track.hasObjection) this.onObjection?.();
    this.onAnswer?.();
  }
}
