import { useEffect, useRef, useState } from 'preact/hooks';
import type { FoundLine, FoundLines } from '../../src/logs/log-endpoints.ts';
import { type InputOf, type Remote, subscribe } from '../connection/index.ts';

/** A search reads every node's store, so it waits for a pause in typing. */
const typingPauseMs = 200;

export interface ShownLine extends FoundLine {
  readonly id: number;
}

export interface Found extends Omit<FoundLines, 'lines'> {
  readonly lines: readonly ShownLine[];
}

/** The newest matches, with new ones as they come. Those of the last query stay until the next one's are there. */
export function useFoundLines(query: InputOf<'logs.search'>): Remote<Found> {
  const [remote, setRemote] = useState<Remote<Found>>({ isLoading: true });
  const lastId = useRef(0);
  const isFirst = useRef(true);
  useEffect(() => {
    let kept: Found | undefined;
    let close: (() => void) | undefined;
    const add = (next: FoundLines): void => {
      const lines = [...(kept?.lines ?? []), ...next.lines.map((line) => ({ ...line, id: ++lastId.current }))];
      lines.sort((one, other) => Number(one.time > other.time) - Number(one.time < other.time));
      const hasMore = next.hasMore || kept?.hasMore === true || lines.length > next.limit;
      kept = { ...next, lines: lines.slice(-next.limit), hasMore };
      setRemote({ data: kept, isLoading: false });
    };
    const start = (): void => {
      close = subscribe('logs.search', query, {
        onStart: () => (kept = undefined),
        onMessage: add,
        onEnd: (problem) => problem && setRemote({ problem, isLoading: false }),
      }).close;
    };
    setRemote((last) => ({ ...last, isLoading: true }));
    const timer = setTimeout(start, isFirst.current ? 0 : typingPauseMs);
    isFirst.current = false;
    return () => {
      clearTimeout(timer);
      close?.();
    };
  }, [JSON.stringify(query)]);
  return remote;
}
