import type { Clock } from '@orrery/runtime';
import type { StoryLine } from '@orrery/testing/trials';

const problemsMax = 3;

/** The steps, faults and writes of one run, from when its cluster was ready. */
export class Timeline {
  readonly lines: StoryLine[] = [];
  /** The last errors of the user's controllers. */
  problems: readonly string[] = [];
  private start = 0;

  constructor(private readonly clock: Clock) {}

  restart(): void {
    this.start = this.clock.monotonic();
    this.lines.length = 0;
  }

  addProblem(text: string): void {
    this.problems = [...new Set([...this.problems, text])].slice(-problemsMax);
  }

  add(who: StoryLine['who'], text: string): void {
    this.lines.push({ at: this.clock.monotonic() - this.start, who, text });
  }
}
