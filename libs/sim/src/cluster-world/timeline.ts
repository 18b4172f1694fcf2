import type { Clock } from '@orrery/runtime';
import type { StoryLine } from '@orrery/testing';

/** The steps, faults and writes of one run, from when its cluster was ready. */
export class Timeline {
  readonly lines: StoryLine[] = [];
  private start = 0;

  constructor(private readonly clock: Clock) {}

  restart(): void {
    this.start = this.clock.monotonic();
    this.lines.length = 0;
  }

  add(who: StoryLine['who'], text: string): void {
    this.lines.push({ at: this.clock.monotonic() - this.start, who, text });
  }
}
