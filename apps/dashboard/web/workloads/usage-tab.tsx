import { useEffect, useState } from 'preact/hooks';
import type { Amounts, UsageSample, WorkloadRef } from '../../src/workloads/protocol.ts';
import { call, type Problem, problemOf } from '../connection/index.ts';
import { countText, Empty, Loading, lazy, timeText } from '../design/index.ts';
import { nowMs } from '../navigation/index.ts';
import type { Series } from './chart.tsx';
import { LiveOnly, tokenOf } from './live-only.tsx';

const Chart = lazy(async () => (await import('./chart.tsx')).Chart);

const intervalMs = 2000;
/** Ten minutes. */
const samplesMax = 300;
/** With more pods only their total is drawn. */
const partsMax = 5;

type Timed = UsageSample & { readonly seconds: number };

const measures = [
  { title: 'CPU', field: 'cores', unit: 0.001, text: coresText },
  { title: 'Memory', field: 'bytes', unit: 2 ** 20, text: bytesText },
] as const;

export function UsageTab({ target }: { target: WorkloadRef }) {
  return (
    <LiveOnly subject="CPU and memory are">
      <Usage key={JSON.stringify(target)} target={target} />
    </LiveOnly>
  );
}

function Usage({ target }: { target: WorkloadRef }) {
  const { samples, problem } = useSamples(target);
  const last = samples.at(-1);
  if (!last && !problem) return <Loading />;
  if (!last || samples.every(({ parts }) => parts.length === 0)) {
    return (
      <Empty title="No measurements">
        <div class="stack">
          <p>{problem?.message ?? 'No container is running, or none has been measured yet.'}</p>
          {problem?.reason === 'forbidden' && <p>Charts need the metrics API, or permission to get nodes/proxy.</p>}
        </div>
      </Empty>
    );
  }
  const times = samples.map(({ seconds }) => seconds);
  return (
    <div class="workload-tab">
      {problem && <p class="workload-problem">{problem.message}</p>}
      <div class="workload-charts">
        {measures.map(({ title, field, unit, text }) => {
          const series = seriesOf(samples, field);
          const reference = last.reference[field];
          return (
            <section key={title} class="card padded" aria-label={title}>
              <h2 class="eyebrow">{title}</h2>
              <p class="workload-figure">
                <strong>{text(totalOf(last, field))}</strong>
                {reference > 0 && <span class="muted">{` of ${text(reference)} ${last.reference.name}`}</span>}
              </p>
              <Chart
                times={times}
                series={series}
                unit={unit}
                text={text}
                label={`${title} over time, until ${timeText(last.seconds * 1000)}`}
              />
              {series.map(({ name, color, values }) => (
                <div key={name} class="workload-series">
                  <i style={{ background: `var(${color})` }} />
                  <span class="truncate spacer">{name}</span>
                  <span class="number">{text(values.at(-1) ?? 0)}</span>
                </div>
              ))}
            </section>
          );
        })}
      </div>
      <p class="muted">
        From the {last.source}, since this tab was opened.
        {last.unmeasured > 0 && ` Not included: ${countText(last.unmeasured, 'pod')} without measurements.`}
      </p>
    </div>
  );
}

function useSamples(target: WorkloadRef) {
  const [state, setState] = useState<{ samples: readonly Timed[]; problem?: Problem }>({ samples: [] });
  useEffect(() => {
    const left = new AbortController();
    const sample = async (): Promise<void> => {
      if (left.signal.aborted) return;
      try {
        const timed = { ...(await call('workloads.usage', target, left.signal)), seconds: nowMs.peek() / 1000 };
        // A paused clock repeats a time, and a restore sets it back.
        const isEarlier = ({ seconds }: Timed) => seconds < timed.seconds;
        setState(({ samples }) => ({ samples: [...samples.filter(isEarlier), timed].slice(-samplesMax) }));
      } catch (error) {
        setState(({ samples }) => ({ samples, problem: problemOf(error) }));
      }
      setTimeout(sample, intervalMs);
    };
    void sample();
    return () => left.abort();
  }, []);
  return state;
}

function seriesOf(samples: readonly Timed[], field: keyof Amounts): Series[] {
  const names = samples.at(-1)?.parts.map(({ name }) => name) ?? [];
  const total = { name: 'total', color: '--text', values: samples.map((sample) => totalOf(sample, field)) };
  if (names.length === 0 || names.length > partsMax) return [total];
  const parts = names.map((name, index) => ({
    name,
    color: tokenOf(index),
    values: samples.map(({ parts }) => parts.find((part) => part.name === name)?.[field] ?? null),
  }));
  return parts.length > 1 ? [total, ...parts] : parts;
}

function totalOf({ parts }: UsageSample, field: keyof Amounts): number {
  return parts.reduce((sum, part) => sum + part[field], 0);
}

function coresText(cores: number): string {
  return cores < 1 ? `${Number((cores * 1000).toFixed(cores < 0.01 ? 1 : 0))}m` : `${Number(cores.toFixed(2))} CPU`;
}

function bytesText(bytes: number): string {
  const mebibytes = bytes / 2 ** 20;
  return mebibytes < 1024 ? `${Number(mebibytes.toFixed(1))} MiB` : `${Number((mebibytes / 1024).toFixed(2))} GiB`;
}
