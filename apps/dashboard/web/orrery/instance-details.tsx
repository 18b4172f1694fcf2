import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { Flow, InstanceView } from '../../src/orrery/picture.ts';
import { useCall } from '../connection/index.ts';
import { Badge, countText, durationText, timeText } from '../design/index.ts';
import { useTicks } from './use-ticks.ts';
import { flowNames, rateText } from './wording.ts';

const logIntervalMs = 2000;

export function Section({ title, children }: { title: string; children: ComponentChildren }) {
  return (
    <div class="orrery-section">
      <h3 class="eyebrow">{title}</h3>
      {children}
    </div>
  );
}

export function Facts({ rows }: { rows: readonly (readonly [string, ComponentChildren])[] }) {
  return (
    <dl class="orrery-facts">
      {rows.map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
    </dl>
  );
}

export function InstanceFacts({ instance: { status, health, unit } }: { instance: InstanceView }) {
  if (!status) return null;
  const { checks, progress, uptimeMs, version, processId } = status;
  const rows: [string, ComponentChildren][] = checks.map(({ name, healthy, message }) => [
    name,
    healthy ? <Badge tone="ok">ok</Badge> : <span class="orrery-problem">{message}</span>,
  ]);
  if (progress) rows.push(['lag', `${countText(progress.lag, 'revision')}, at ${progress.revision}`]);
  if (health !== 'silent') rows.push(['uptime', durationText(uptimeMs)]);
  rows.push(['version', processId > 0 ? `${version}, process ${processId}` : version]);
  return (
    <>
      <Section title={health === 'silent' ? 'Health, as last reported' : 'Health'}>
        <Facts rows={rows} />
      </Section>
      {checks.some(({ name }) => name === 'events') && <RecentEvents unit={unit} />}
    </>
  );
}

function RecentEvents({ unit }: { unit: string }) {
  const { data, problem } = useCall('orrery.events', { unit }, useTicks(logIntervalMs));
  return (
    <Section title="Events">
      {data?.length && !problem ? (
        // biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls
        <div class="orrery-log mono" role="log" aria-label={`Events of ${unit}`} aria-live="off" tabIndex={0}>
          {data.toReversed().map((line) => (
            <div key={line}>{line}</div>
          ))}
        </div>
      ) : (
        <p class="muted">{problem?.message ?? (data && 'Its streams are empty.')}</p>
      )}
    </Section>
  );
}

export function Traffic({ flows, body }: { flows: readonly Flow[]; body: string }) {
  const nameOf = (id: string): string => (id === 'api' ? 'the API' : id.slice(id.indexOf('/') + 1));
  const rows = flows.flatMap(({ from, to, kind, perSecond }): [string, string][] => {
    if (from !== body && to !== body) return [];
    return [[`${flowNames[kind]} ${from === body ? `to ${nameOf(to)}` : `from ${nameOf(from)}`}`, rateText(perSecond)]];
  });
  return <Section title="Traffic">{rows.length > 0 ? <Facts rows={rows} /> : <p class="muted">None.</p>}</Section>;
}

export function ServiceLog({ unit }: { unit: string }) {
  const { data, problem } = useCall('orrery.log', { unit }, useTicks(logIntervalMs));
  const box = useRef<HTMLDivElement>(null);
  const last = data?.lines.at(-1);
  useLayoutEffect(() => box.current?.scrollTo({ top: box.current.scrollHeight }), [last?.time, last?.text]);
  const note = problem?.message ?? data?.unavailable ?? (data && !last ? 'It has logged nothing lately.' : undefined);
  return (
    <Section title="Log">
      {note && <p class="muted">{note}</p>}
      {last && (
        // biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls
        <div ref={box} class="orrery-log mono" role="log" aria-label={`Log of ${unit}`} aria-live="off" tabIndex={0}>
          {data?.lines.map(({ time, level, text }, index) => (
            <div key={index} class={level === 'warn' || level === 'error' ? `level-${level}` : undefined}>
              {Date.parse(time) > 0 && <span class="muted">{timeText(Date.parse(time))} </span>}
              {text}
            </div>
          ))}
        </div>
      )}
    </Section>
  );
}
