import { type Milliseconds, sleepOrStop } from '@orrery/runtime';
import { answerTimeout, type ChaosCluster } from '../cluster/chaos-cluster.ts';
import { messageOf } from '../description/chaos-error.ts';
import { millisecondsOf } from '../description/check-value.ts';
import type { Probe } from '../description/probe.ts';
import { ProbeTrack } from './probe-track.ts';
import type { Answer, Question } from './question.ts';
import { type ProbePlace, questionOf } from './questions.ts';

/** A question of several requests that has not ended by then counts as unanswered. */
const questionTimeout: Milliseconds = answerTimeout + 1_000;

/** The probes of one run, each asking at its own pace. */
export class RunningProbes {
  readonly tracks: ProbeTrack[] = [];
  /** Called after each answer of a probe that has failed for good. */
  onObjection: (() => void) | undefined;
  /** Why what a probe reads now may be out of date. */
  staleness: ((probe: Probe, answer: Answer) => string | undefined) | undefined;
  private readonly stopping = new AbortController();
  private loops: Promise<void>[] = [];
  private onAnswer: (() => void) | undefined;

  constructor(
    private readonly cluster: ChaosCluster,
    private readonly interval: Milliseconds,
  ) {}

  /** Throws `ChaosError`. */
  start(probes: readonly Probe[], place: Omit<ProbePlace, 'index'>): void {
    for (const [index, probe] of probes.entries()) {
      const question = questionOf(this.cluster, probe, { ...place, index });
      const isStrict = ['url', 'command', 'prometheus', 'budget'].includes(probe.kind);
      const track = new ProbeTrack(
        question.claim,
        millisecondsOf(probe.tolerate, isStrict ? 0 : Infinity),
        this.interval,
      );
      this.tracks.push(track);
      this.loops.push(this.keepAsking(probe, question, track));
    }
  }

  /** Whether all probes come to hold at one time, within `patience` and by questions that are put from now on. A violation ends the wait. */
  async allHold(patience: Milliseconds, signal: AbortSignal): Promise<boolean> {
    const { clock, timers } = this.cluster.host;
    const since = clock.now();
    const hold = () => this.tracks.every((track) => track.holdsSince(since));
    const decided = new AbortController();
    this.onAnswer = () => {
      if (hold() || this.tracks.some((track) => track.isViolated)) decided.abort();
    };
    await sleepOrStop(timers, patience, AbortSignal.any([signal, decided.signal]));
    this.onAnswer = undefined;
    return hold();
  }

  async stop(): Promise<void> {
    this.stopping.abort();
    await Promise.all(this.loops.splice(0));
  }

  private async keepAsking(probe: Probe, question: Question, track: ProbeTrack): Promise<void> {
    const { clock, timers } = this.cluster.host;
    const { signal } = this.stopping;
    while (!signal.aborted) {
      const askedAt = clock.now();
      const answer = await this.answerTo(question);
      if (signal.aborted) return;
      const message = answer.state === 'ok' && this.staleness?.(probe, answer);
      track.note(message ? { state: 'unknown', message } : answer, askedAt, clock.now());
      if (track.hasObjection) this.onObjection?.();
      this.onAnswer?.();
      await sleepOrStop(timers, this.interval, signal);
    }
  }

  private answerTo(question: Question): Promise<Answer> {
    return new Promise((resolve) => {
      const none = (message: string) => resolve({ state: question.needsAnswer ? 'failing' : 'unknown', message });
      const timer = this.cluster.host.timers.after(questionTimeout, () => none('no answer in time'));
      void question
        .ask()
        .then(resolve, (error: unknown) => none(messageOf(error)))
        .finally(() => timer.cancel());
    });
  }
}
