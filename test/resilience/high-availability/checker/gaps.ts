import type { History, Span } from './history.ts';

/** The longest times without an acknowledged write and without a watch event, at the endpoint that fared worst. */
export interface Gaps {
  readonly writeMs: number;
  readonly watchMs: number;
}

export function gapsOf({ writes, watches }: History, endpoints: readonly string[], span: Span): Gaps {
  const longest = (timesAt: (endpoint: string) => number[]) =>
    Math.max(0, ...endpoints.map((endpoint) => longestSilence(timesAt(endpoint), span)));
  return {
    writeMs: longest((at) => writes.filter((one) => one.endpoint === at && one.acknowledged).map(({ end }) => end)),
    watchMs: longest((at) =>
      watches.filter(({ endpoint }) => endpoint === at).flatMap(({ events }) => events.map((event) => event.at)),
    ),
  };
}

function longestSilence(times: readonly number[], { start, end }: Span): number {
  const marks = [...times.filter((time) => time > start && time < end).sort((a, b) => a - b), end];
  return Math.max(...marks.map((time, index) => time - (marks[index - 1] ?? start)));
}

/** A Markdown table with a row for each name, in seconds. */
export function gapTable(measured: readonly (Gaps & { readonly name: string })[]): string {
  const rows = [...Map.groupBy(measured, ({ name }) => name)].map(([name, own]) => {
    const columns = [own.map(({ writeMs }) => writeMs), own.map(({ watchMs }) => watchMs)].flatMap(medianAndMax);
    return `| ${name} | ${own.length} | ${columns.map((ms) => (ms / 1000).toFixed(1)).join(' | ')} |`;
  });
  const head = '| fault | runs | write gap, median | max | watch gap, median | max |';
  return [head, '|---|---|---|---|---|---|', ...rows.sort()].join('\n');
}

function medianAndMax(values: readonly number[]): number[] {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = (sorted.length - 1) / 2;
  return [((sorted[Math.floor(middle)] ?? 0) + (sorted[Math.ceil(middle)] ?? 0)) / 2, sorted.at(-1) ?? 0];
}
