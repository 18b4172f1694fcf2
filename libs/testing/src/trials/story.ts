import type { Milliseconds } from '@orrery/runtime';

/** What has gone wrong in a trial. */
export interface Finding {
  /** The same for the same bug, whatever names and numbers `detail` has. */
  readonly headline: string;
  readonly detail: string;
  readonly cause?: unknown;
}

export interface StoryLine {
  /** Since the trial began. */
  readonly at: Milliseconds;
  readonly who: 'test' | 'FAULT' | 'controller';
  readonly text: string;
}

/** The report of a finding: its title, the timeline, and those of the further paragraphs that there are. */
export function storyText(title: string, lines: readonly StoryLine[], ...more: (string | false | undefined)[]): string {
  return [title, tell(lines).join('\n'), ...more].filter(Boolean).join('\n\n');
}

/** Lines of the controller that are told on each side of a fault, and before the end. */
const contextLines = 4;

/** The lines that matter: steps, faults, and what the controller did around the faults and at the end. */
function tell(lines: readonly StoryLine[]): string[] {
  const marks = [...lines.flatMap(({ who }, index) => (who === 'FAULT' ? [index] : [])), lines.length];
  const told: string[] = [];
  let leftOut = 0;
  for (const [index, { at, who, text }] of lines.entries()) {
    if (who === 'controller' && !marks.some((mark) => Math.abs(mark - index) <= contextLines)) {
      leftOut += 1;
      continue;
    }
    if (leftOut > 0) told.push(`${''.padEnd(10)}controller  … ${leftOut} more`);
    leftOut = 0;
    told.push(`${(at / 1000).toFixed(2).padStart(7)}s  ${who.padEnd(10)}  ${text}`);
  }
  return told;
}
