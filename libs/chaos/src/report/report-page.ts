import { formatDuration, formatTime, type Milliseconds } from '@orrery/runtime';
import type { ExperimentResult, FaultRound, Happening, ProbeRecord, TimeLine } from '../description/result.ts';
import { strikesText } from '../description/result.ts';
import { html, type Markup } from './markup.ts';
import { reportStyle } from './report-style.ts';

/** The axis takes the first of these steps that gives no more than six marks. */
const axisSteps = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 1_800, 3_600, 21_600, 86_400].map(
  (seconds) => seconds * 1_000,
);
const markedSources = { change: 'change', service: 'health', event: 'event' } as const;

/** A page without scripts or other files: verdict, time line, and everything in the order in which it happened. */
export function reportPage(result: ExperimentResult): string {
  return page(`${result.name}: ${result.verdict}`, reportBody(result));
}

export function page(title: string, body: Markup): string {
  return html`<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>${title}</title>
<style>${reportStyle}</style>
${body}
</html>
`.text;
}

export function reportBody(result: ExperimentResult): Markup {
  const { name, question, lesson, verdict, reason, seed, from, to } = result;
  return html`<h1>${name}</h1>
<div class="dim">${formatTime(from)}, ${formatDuration(Math.round((to - from) / 1_000) * 1_000)}, seed ${seed}</div>
<p>${question}</p>
<p class="verdict ${verdict}"><strong>${verdict}</strong>: ${reason}</p>
${(result.warnings ?? []).map((text) => html`<p><strong>Warning:</strong> ${text}</p>`)}
${lesson ? html`<p><strong>What it is meant to show.</strong> ${lesson}</p>` : ''}
${result.problems ? html`<h2>Problems in the cluster</h2><ul>${result.problems.map((text) => html`<li>${text}`)}</ul>` : ''}
${timeLineFigure(result)}
<h2>Probes</h2>
<table><tr><th>claim<th>longest failure<th>tolerated<th>result</tr>
${result.probes.map(probeRow)}
</table>
${storyTable(result)}`;
}

export function timeLineFigure(result: TimeLine): Markup {
  return html`<h2>Time line</h2>
${timeLine(result)}
<p class="legend"><i class="fault"></i>fault<i class="ok"></i>holds<i class="failing"></i>fails<i class="violated"></i>violated<i class="unknown"></i>not known<i class="mark"></i>listed below</p>`;
}

export function storyTable(result: TimeLine): Markup {
  return html`<h2>What happened</h2>
<table class="story"><tr><th>time<th>source<th>what</tr>
${story(result)}
</table>`;
}

function timeLine({ from, to, rounds, probes, happenings }: TimeLine): Markup[] {
  const span = Math.max(1, to - from);
  const percent = (time: Milliseconds) => Math.min(100, Math.max(0, (time / span) * 100)).toFixed(2);
  const bar = (kind: string, begin: Milliseconds, end: Milliseconds, title: string) =>
    html`<i class="${kind}" style="left:${percent(begin - from)}%;width:${percent(end - begin)}%" title="${secondsOf(begin - from)} ${title}"></i>`;
  const row = (label: string, parts: Markup[], kind = '') =>
    html`<div class="row"><div>${label}</div><div class="lane ${kind}">${parts}</div></div>`;
  const step = axisSteps.find((one) => span / one <= 6) ?? span;
  const marks = Array.from({ length: Math.ceil((span * 0.95) / step) }, (_, index) => index * step);
  return [
    row(
      '',
      marks.map((at) => html`<span style="left:${percent(at)}%">${formatDuration(at)}</span>`),
      'axis',
    ),
    ...[...Map.groupBy(rounds, ({ fault }) => fault)].map(([fault, own]) =>
      row(
        fault,
        own.map((round) => bar('fault', round.from, round.to, outcomeOf(round))),
      ),
    ),
    ...probes.map(({ claim, answers }) =>
      row(
        claim,
        answers.map(({ state, at, message }, index) => bar(state, at, answers[index + 1]?.at ?? to, message)),
      ),
    ),
    ...Object.entries(markedSources).flatMap(([source, prefix]) => {
      const own = happenings.filter((one) => one.source === source);
      return [...Map.groupBy(own, ({ label }) => (label ? `${prefix}: ${label}` : prefix))].map(([label, marks]) =>
        row(
          label,
          marks.map(({ at, text }) => bar('mark', at, at, text)),
        ),
      );
    }),
  ];
}

function probeRow({ claim, longestFailure, tolerance, objection, unanswered }: ProbeRecord): Markup {
  const failure = longestFailure > 0 ? formatDuration(longestFailure) : '–';
  const tolerated = tolerance === undefined ? 'any, if it recovers' : formatDuration(tolerance);
  const result = objection ?? (longestFailure > 0 ? 'failed within its tolerance' : 'did not fail');
  return html`<tr class="${objection ? 'failing' : ''}"><td>${claim}<td>${failure}<td>${tolerated}<td>${result}${unanswered ? `; no answer for ${formatDuration(unanswered)}` : ''}</tr>`;
}

function story({ from, rounds, probes, happenings }: TimeLine): Markup[] {
  const lines = [
    ...happenings.map(({ at, source, text }: Happening) => ({ at, kind: source, source, text })),
    ...rounds.map((round) => ({
      at: round.to,
      kind: 'fault',
      source: 'fault',
      text: `${round.fault} ends: ${outcomeOf(round)}`,
    })),
    ...probes.flatMap(({ claim, answers }) =>
      answers.map(({ at, state, message }) => ({
        at,
        kind: state,
        source: 'probe',
        text: `${claim}: ${state}${message && `, ${message}`}`,
      })),
    ),
  ];
  // The end of a fault stands before the steps that follow from it.
  return lines
    .sort((one, other) => one.at - other.at || Number(other.kind === 'fault') - Number(one.kind === 'fault'))
    .map(
      ({ at, kind, source, text }) =>
        html`<tr class="${kind}"><td>${secondsOf(at - from)}<td>${source}<td>${text}</tr>`,
    );
}

function outcomeOf({ targets, ...count }: FaultRound): string {
  return `${targets.join(', ') || 'no target'}, ${strikesText(count)}`;
}

function secondsOf(time: Milliseconds): string {
  return `${(time / 1_000).toFixed(1)} s`;
}
