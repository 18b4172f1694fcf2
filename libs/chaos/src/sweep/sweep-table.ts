import type { ExperimentResult, ProbeRecord } from '../description/result.ts';
import { html } from '../report/markup.ts';
import { page, reportBody } from '../report/report-page.ts';

/** One experiment of a sweep. Its probes are those of writes, pods and services, in this order. */
export interface SweepRow {
  readonly service: string;
  readonly instance: string;
  readonly fault: 'kill' | 'freeze' | 'partition';
  readonly result: ExperimentResult;
}

const headings = ['instance', 'fault', 'writes stopped', 'pods late', 'unhealthy', 'write lost'];

/** The columns of events are there only in a cluster with event streams. */
export function sweepTable(rows: readonly SweepRow[]): { headings: string[]; cells: string[][] } {
  const hasEvents = rows.some(({ result }) => result.events);
  return {
    headings: [...headings, ...(hasEvents ? ['event lost', 'events stalled'] : []), 'verdict'],
    cells: rows.map((row) => sweepCells(row).toSpliced(-1, 0, ...(hasEvents ? eventCells(row.result) : []))),
  };
}

function eventCells({ events }: ExperimentResult): string[] {
  const isKnown = events?.unavailable.length === 0 && events.unchecked.length === 0;
  return [events?.lost, events?.stalled].map((found) => (found?.length ? 'yes' : found && isKnown ? 'no' : '?'));
}

export function sweepCells({ instance, fault, result }: SweepRow): string[] {
  const { probes, rounds, verdict } = result;
  const stops = [0, 1, 2].map((at) => (rounds.length > 0 ? stopText(probes[at]) : '?'));
  const isKnown = rounds.length > 0 && probes[0]?.answers.at(-1)?.state === 'ok';
  return [instance, fault, ...stops, hasLostWrite(result) ? 'yes' : isKnown ? 'no' : '?', verdict];
}

export function hasLostWrite({ probes }: ExperimentResult): boolean {
  return probes[0]?.answers.some(({ state }) => state === 'violated') ?? false;
}

/** The table, and the report of each row. */
export function sweepPage(rows: readonly SweepRow[]): string {
  const table = sweepTable(rows);
  const lines = rows.map((row, at) => {
    const [instance = '', ...cells] = table.cells[at] ?? [];
    return html`<tr class="${row.result.verdict === 'Passed' ? '' : 'failing'}"><td><a href="#run-${at}">${instance}</a>${cells.map((cell) => html`<td>${cell}`)}</tr>`;
  });
  const title = `Sweep: ${rows.filter(({ result }) => result.verdict === 'Passed').length} of ${rows.length} passed`;
  return page(
    title,
    html`<h1>${title}</h1>
<table><tr>${table.headings.map((heading) => html`<th>${heading}`)}</tr>${lines}</table>
${rows.map(({ result }, at) => html`<section id="run-${at}" style="margin-top:4rem">${reportBody(result)}</section>`)}`,
  );
}

/** A shorter stop can fall between two questions, or count as latency. */
function stopText(probe: ProbeRecord | undefined): string {
  const longest = Math.max(probe?.longestFailure ?? 0, probe?.longestUnconfirmed ?? 0);
  return longest > 0 ? `${(longest / 1_000).toFixed(1)}s` : '<1.5s';
}
