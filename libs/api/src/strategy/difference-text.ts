import { goJson } from '../errors/go-json.ts';
import { type CommonRun, commonRuns } from './common-runs.ts';

/** Lines around a change that are shown with it. */
const contextLines = 3;

/** A change as upstream's errors show it: a unified diff of the values' indented JSON. Pass them through `internalValue` first. */
export function differenceText(before: unknown, after: unknown): string {
  const [old, now] = [linesOf(before), linesOf(after)];
  const runs = commonRuns(old, now);
  let text = '';
  let hunk = '';
  let start = { before: 0, after: 0 };
  let previous: CommonRun = { ...start, length: 0 };
  for (const run of [...runs, { before: old.length, after: now.length, length: 0 }]) {
    const end = { before: previous.before + previous.length, after: previous.after + previous.length };
    const change = marked('-', old, end.before, run.before) + marked('+', now, end.after, run.after);
    if (hunk === '') {
      const lead = Math.min(contextLines, previous.length);
      start = { before: end.before - lead, after: end.after - lead };
    }
    if (change !== '') hunk += marked(' ', old, Math.max(start.before, previous.before), end.before) + change;
    previous = run;
    const isLast = run.before + run.length === old.length && run.after + run.length === now.length;
    if (hunk === '' || (!isLast && run.length <= 2 * contextLines)) continue;
    const trail = Math.min(contextLines, run.length);
    text += `@@ -${rangeText(start.before, run.before + trail)} +${rangeText(start.after, run.after + trail)} @@\n`;
    text += hunk + marked(' ', old, run.before, run.before + trail);
    hunk = '';
  }
  return text;
}

function linesOf(value: unknown): string[] {
  return goJson(value ?? null, 1).split('\n');
}

function marked(mark: string, lines: readonly string[], from: number, to: number): string {
  return lines
    .slice(from, to)
    .map((line) => `${mark}${line}\n`)
    .join('');
}

function rangeText(from: number, to: number): string {
  return to - from === 1 ? `${to}` : `${from + 1},${to - from}`;
}
