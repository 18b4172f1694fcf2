import type { MemberState } from '../member-state.ts';
import { majorityHolds } from '../quorum/quorum.ts';

/** A window is good if a quorum has promptly answered this share of its heartbeats. */
const PROMPT_SHARE_MIN = 0.9;
/** Bad windows beyond the good ones. An outage that causes no election spoils at most four. */
const BAD_WINDOWS_MAX = 5;
/** For a leader that was handed the leadership and has had no better links: the whole cluster is slow, and another change is unlikely to help. */
const BAD_WINDOWS_OF_HEIR_MAX = 180;
/** In a row, after which an heir counts as well. */
const GOOD_WINDOWS_MIN = 3;

interface Window {
  sent: number;
  readonly answered: Map<string, number>;
}

/** Tells a leader from its heartbeats that its messages are late or lost. Heartbeats need no disk, so slow disks do not count. */
export class LinkHealth {
  /** Begins at 1. */
  now = 1;
  /** Those that are not judged yet, by number. Each lasts a third of an election timeout. */
  readonly #windows = new Map<number, Window>();
  #badWindows = 0;
  #goodWindows = 0;
  #badWindowsMax: number;

  constructor(
    private readonly me: MemberState,
    isHeir: boolean,
  ) {
    this.#badWindowsMax = isHeir ? BAD_WINDOWS_OF_HEIR_MAX : BAD_WINDOWS_MAX;
  }

  get isPoor(): boolean {
    return this.#badWindows >= this.#badWindowsMax;
  }

  tick(): void {
    const open = this.#windowOf(++this.now - this.#promptTicks);
    for (const [number, window] of this.#windows) {
      if (number >= open) return;
      this.#windows.delete(number);
      this.#judge(window);
    }
  }

  heartbeatsSent(): void {
    this.#windows.getOrInsertComputed(this.#windowOf(this.now), () => ({ sent: 0, answered: new Map() })).sent++;
  }

  /** `sentAt` is 0 from a member of an older release, which counts as prompt. */
  answered(member: string, sentAt: number): void {
    const tick = sentAt || this.now;
    if (this.now - tick > this.#promptTicks) return;
    const answered = this.#windows.get(this.#windowOf(tick))?.answered;
    answered?.set(member, sentAt === 0 ? Number.POSITIVE_INFINITY : (answered.get(member) ?? 0) + 1);
  }

  #judge({ sent, answered }: Window): void {
    const { id, configuration } = this.me;
    const isPrompt = (voter: string) => voter === id || (answered.get(voter) ?? 0) >= sent * PROMPT_SHARE_MIN;
    const isGood = majorityHolds(configuration.voters, isPrompt);
    this.#goodWindows = isGood ? this.#goodWindows + 1 : 0;
    this.#badWindows = Math.min(Math.max(0, this.#badWindows + (isGood ? -1 : 1)), this.#badWindowsMax);
    if (this.#goodWindows < GOOD_WINDOWS_MIN) return;
    this.#badWindows = 0;
    this.#badWindowsMax = BAD_WINDOWS_MAX;
  }

  get #promptTicks(): number {
    return Math.ceil(this.me.electionTicks / 2);
  }

  #windowOf(tick: number): number {
    return Math.floor(tick / Math.ceil(this.me.electionTicks / 3));
  }
}
