import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { LogBatch, LogsQuery, PodLogLine, WorkloadRef } from '../../src/workloads/protocol.ts';
import { type Remote, subscribe } from '../connection/index.ts';
import { Checkbox, countText, Empty, Loaded, timeText } from '../design/index.ts';
import { param, setParams } from '../navigation/index.ts';
import { LiveOnly, tokenOf } from './live-only.tsx';

/** The filter searches all that are kept. */
const linesKeptMax = 10_000;
const linesShownMax = 1_000;

interface Line extends PodLogLine {
  readonly id: number;
  readonly color: string;
}

interface Logs extends Omit<LogBatch, 'lines'> {
  readonly lines: readonly Line[];
}

export function LogsTab({ target }: { target: WorkloadRef }) {
  const query = { ...target, previous: param('previous') === 'true', older: param('older') === 'true' };
  return (
    <LiveOnly subject="Logs are">
      <MergedLogs query={query} />
    </LiveOnly>
  );
}

function MergedLogs({ query }: { query: LogsQuery }) {
  const remote = useLogs(query);
  const filter = param('filter') ?? '';
  // What was there when the user stopped following.
  const [held, setHeld] = useState<readonly Line[] | undefined>(undefined);
  const lines = held ?? remote.data?.lines ?? [];
  const matching = useMemo(() => {
    const wanted = filter.toLowerCase();
    return lines.filter(({ source, text }) => `${source} ${text}`.toLowerCase().includes(wanted));
  }, [lines, filter]);
  const follow = (isOn: boolean): void => setHeld(isOn ? undefined : lines);
  const loadOlder = (): void => {
    follow(true);
    setParams({ older: 'true' });
  };
  return (
    <div class="workload-tab">
      <div class="row">
        <input
          class="input workload-filter"
          type="search"
          aria-label="Filter lines"
          placeholder="Filter by text, pod or container"
          value={filter}
          onInput={({ currentTarget }) => setParams({ filter: currentTarget.value })}
        />
        <Checkbox label="Follow" checked={!held} onChange={follow} />
        <Checkbox
          label="Previous run"
          checked={query.previous}
          onChange={(isChecked) => {
            follow(true);
            setParams({ previous: isChecked ? 'true' : undefined });
          }}
        />
        <span class="spacer" />
        {remote.data && <span class="muted">{summaryOf(remote.data, matching.length)}</span>}
      </div>
      <Loaded remote={remote}>
        {(logs) => (
          <>
            {problemsOf(logs).map((problem) => (
              <p key={problem} class="workload-problem">
                {problem}
              </p>
            ))}
            {logs.isCut && (
              <p class="row muted">
                Older lines are not loaded, and the filter does not search them.
                {query.older ? (
                  ' kubectl logs prints them all.'
                ) : (
                  <button type="button" class="button" onClick={loadOlder}>
                    Load older lines
                  </button>
                )}
              </p>
            )}
            {matching.length > 0 ? (
              <Lines lines={matching.slice(-linesShownMax)} isFollowing={!held} leave={() => follow(false)} />
            ) : (
              <Empty title="No lines">{whyEmpty(logs, query)}</Empty>
            )}
          </>
        )}
      </Loaded>
    </div>
  );
}

function Lines({ lines, isFollowing, leave }: { lines: readonly Line[]; isFollowing: boolean; leave(): void }) {
  const box = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    if (isFollowing) box.current?.scrollTo({ top: box.current.scrollHeight });
  });
  const onScroll = ({ currentTarget: { scrollTop, scrollHeight, clientHeight } }: { currentTarget: HTMLElement }) => {
    if (isFollowing && scrollHeight - scrollTop - clientHeight > 40) leave();
  };
  return (
    <div
      ref={box}
      class="workload-lines card mono"
      role="log"
      aria-label="Log"
      aria-live="off"
      // biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls
      tabIndex={0}
      onScroll={onScroll}
    >
      {lines.map(({ id, time, source, color, text }) => (
        <div key={id}>
          <span class="muted" title={time}>
            {Date.parse(time) > 0 && timeText(Date.parse(time))}
          </span>
          <span style={{ color: `var(${color})` }} title={source}>
            {source.length > 34 ? `…${source.slice(-33)}` : source}
          </span>
          <span>{text}</span>
        </div>
      ))}
    </div>
  );
}

function useLogs(query: LogsQuery): Remote<Logs> {
  const [remote, setRemote] = useState<Remote<Logs>>({ isLoading: true });
  useEffect(() => {
    const colors = new Map<string, string>();
    let kept = { lines: [] as Line[], dropped: 0 };
    let lastId = 0;
    const colored = (line: PodLogLine): Line => {
      const color = colors.get(line.source) ?? tokenOf(colors.size);
      if (colors.size < linesKeptMax) colors.set(line.source, color);
      lastId += 1;
      return { ...line, color, id: lastId };
    };
    setRemote({ isLoading: true });
    return subscribe('workloads.logs', query, {
      onStart: () => {
        kept = { lines: [], dropped: 0 };
      },
      onMessage: (batch) => {
        const lines = [...kept.lines, ...batch.lines.map(colored)];
        lines.sort((one, other) => Number(one.time > other.time) - Number(one.time < other.time));
        kept = { lines: lines.slice(-linesKeptMax), dropped: kept.dropped + batch.dropped };
        setRemote({ data: { ...batch, ...kept }, isLoading: false });
      },
      onEnd: (problem) => setRemote({ problem, isLoading: false }),
    }).close;
  }, [JSON.stringify(query)]);
  return remote;
}

function summaryOf({ sources }: Logs, matching: number): string {
  const last = matching > linesShownMax ? `the last ${linesShownMax.toLocaleString('en')} of ` : '';
  return `${last}${countText(matching, 'line')} from ${countText(new Set(sources.map(({ name }) => name)).size, 'container')}`;
}

function problemsOf({ problem, sources, leftOut, dropped }: Logs): string[] {
  const failed = sources.filter((source) => source.problem !== undefined);
  const others = failed.length > 1 ? ` and ${failed.length - 1} more` : '';
  return [
    problem,
    failed[0] && `${failed[0].name}${others}: ${failed[0].problem}`,
    leftOut > 0 && `Not shown: ${countText(leftOut, 'more container')}. Open a pod to see its log.`,
    dropped > 0 && `Skipped: ${countText(dropped, 'line')} that came too fast.`,
  ].flatMap((text) => text || []);
}

function whyEmpty({ lines, sources, isCut }: Logs, { previous }: LogsQuery): string {
  if (lines.length > 0) return `No ${isCut ? 'loaded ' : ''}line matches the filter.`;
  if (sources.length > 0)
    return previous ? 'The previous run logged nothing.' : 'New lines appear here as they are logged.';
  return previous ? 'No container has restarted.' : 'No container has started yet.';
}
