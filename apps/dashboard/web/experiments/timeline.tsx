import type { ExperimentDetails } from '../../src/experiments/experiment-views.ts';

type Result = NonNullable<ExperimentDetails['result']>;

interface Bar {
  readonly kind: string;
  readonly from: number;
  readonly to: number;
  readonly text: string;
}

/** The axis takes the first of these steps, in seconds, that gives no more than six marks. */
const axisSteps = [1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 1_800, 3_600];
const markedSources = { change: 'changes', service: 'health of services', event: 'Kubernetes events' };
const keys = { fault: 'fault', ok: 'passes', failing: 'fails', violated: 'violated', unknown: 'unknown' };

/** Faults, probes and what else happened, on one axis. `Story` has the same as text. */
export function Timeline({ result }: { result: Result }) {
  const seconds = Math.max(1, result.to - result.from) / 1000;
  const step = axisSteps.find((one) => seconds / one <= 6) ?? seconds / 6;
  const marks = Array.from({ length: Math.ceil((seconds * 0.95) / step) }, (_, index) => index * step);
  const percent = (ms: number): string => `${Math.min(100, Math.max(0, ms / seconds / 10))}%`;
  return (
    <div class="experiment-timeline">
      <div />
      <div class="experiment-timeline-axis" aria-hidden="true">
        {marks.map((at) => (
          <span key={at} style={{ left: percent(at * 1000) }}>
            {at < 120 ? `${at}s` : `${Math.round(at / 6) / 10}m`}
          </span>
        ))}
      </div>
      {lanesOf(result).map(([label, bars], index) => [
        <div key={`label ${index}`}>{label}</div>,
        <div key={index} class="experiment-timeline-lane" role="img" aria-label={summaryOf(bars, result.from)}>
          {bars.map(({ kind, from, to, text }, position) => (
            <i
              key={position}
              class={`span-${kind}`}
              style={{ left: percent(from - result.from), width: percent(to - from) }}
              title={`${secondsOf(from - result.from)} ${text}`}
            />
          ))}
        </div>,
      ])}
      <div />
      <ul class="experiment-timeline-legend" aria-label="Legend">
        {Object.entries(keys).map(([kind, name]) => (
          <li key={kind}>
            <i class={`span-${kind}`} />
            {name}
          </li>
        ))}
      </ul>
    </div>
  );
}

export function Story({ result }: { result: Result }) {
  const lines = [
    ...result.happenings,
    ...result.rounds.map((round) => ({
      at: round.to,
      source: 'fault',
      text: `${round.fault} ends: ${outcomeOf(round)}`,
    })),
    ...result.probes.flatMap(({ claim, answers }) =>
      answers.map(({ at, state, message }) => ({
        at,
        source: 'probe',
        text: `${claim}: ${state}${message ? `, ${message}` : ''}`,
      })),
    ),
  ].sort((one, other) => one.at - other.at || Number(other.source === 'fault') - Number(one.source === 'fault'));
  return (
    <table class="table experiment-story">
      <thead>
        <tr>
          <th>Time</th>
          <th>Source</th>
          <th>What</th>
        </tr>
      </thead>
      <tbody>
        {lines.map(({ at, source, text }, index) => (
          <tr key={index}>
            <td>{secondsOf(at - result.from)}</td>
            <td>{String(source)}</td>
            <td>{String(text)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function lanesOf({ rounds, probes, happenings, to }: Result): [string, Bar[]][] {
  const faults = [...new Set(rounds.map(({ fault }) => fault))].map((fault): [string, Bar[]] => [
    String(fault),
    rounds
      .filter((round) => round.fault === fault)
      .map((round) => ({ ...round, kind: 'fault', text: outcomeOf(round) })),
  ]);
  const answers = probes.map(({ claim, answers }): [string, Bar[]] => [
    String(claim),
    answers.map(({ state, at, message }, index) => ({
      kind: state,
      from: at,
      to: answers[index + 1]?.at ?? to,
      text: message || state,
    })),
  ]);
  const others = Object.entries(markedSources).map(([source, label]): [string, Bar[]] => [
    label,
    happenings.filter((one) => one.source === source).map(({ at, text }) => ({ kind: 'mark', from: at, to: at, text })),
  ]);
  return [...faults, ...answers, ...others.filter(([, bars]) => bars.length > 0)];
}

function summaryOf(bars: readonly Bar[], start: number): string {
  const first = bars.slice(0, 5).map(({ kind, from }) => `${kind} at ${secondsOf(from - start)}`);
  return first.join(', ') || 'nothing';
}

function outcomeOf({ targets, strikes, isLowerBound }: Result['rounds'][number]): string {
  return `${targets.join(', ') || 'no target'}, ${strikes}${isLowerBound ? ' or more' : ''} struck`;
}

function secondsOf(ms: number): string {
  return `${(ms / 1000).toFixed(1)} s`;
}
