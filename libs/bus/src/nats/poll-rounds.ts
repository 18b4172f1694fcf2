import type { Clock, Milliseconds, Random, Timer, Timers } from '@orrery/runtime';

interface Round {
  readonly dueAt: Milliseconds;
  readonly polls: Set<() => void>;
  readonly timer: Timer;
}

/** Lets the feeds of one connection poll together. Their requests then share one write, and one wake-up of the broker and of the log's writer. */
export class PollRounds {
  private readonly rounds = new Set<Round>();

  constructor(private readonly host: { readonly clock: Clock; readonly timers: Timers; readonly random: Random }) {}

  /** Calls `poll` in the second half of `delay`. A new round has jitter, so that nodes do not poll together. */
  within(delay: Milliseconds, poll: () => void): Timer {
    const now = this.host.clock.monotonic();
    const near = [...this.rounds].find(({ dueAt }) => dueAt >= now + delay / 2 && dueAt <= now + delay);
    const round = near ?? this.open(now, delay * (0.75 + this.host.random.next() / 4));
    round.polls.add(poll);
    return {
      cancel: () => {
        round.polls.delete(poll);
        if (round.polls.size > 0) return;
        round.timer.cancel();
        this.rounds.delete(round);
      },
    };
  }

  private open(now: Milliseconds, delay: Milliseconds): Round {
    const polls = new Set<() => void>();
    const timer = this.host.timers.after(delay, () => {
      this.rounds.delete(round);
      for (const poll of polls) poll();
    });
    const round = { dueAt: now + delay, polls, timer };
    this.rounds.add(round);
    return round;
  }
}
