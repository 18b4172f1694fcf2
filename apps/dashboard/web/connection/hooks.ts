import { useEffect, useState } from 'preact/hooks';
import { type CallName, call, type FeedName, type InputOf, type OutputOf, type Problem, problemOf } from './call.ts';
import { retryMs, subscribe } from './live.ts';

/** While the result for a new input is on its way, `data` is the previous one, so that the slider does not flicker. Use `key` to start empty. */
export interface Remote<T> {
  readonly data?: T | undefined;
  readonly problem?: Problem | undefined;
  readonly isLoading: boolean;
}

type Result<T> = Omit<Remote<T>, 'isLoading'> & { readonly key?: string | undefined };

/** Calls again when `input` or `version` changes, and after `unavailable`. No call for `undefined`. */
export function useCall<N extends CallName>(
  name: N,
  input: InputOf<N> | undefined,
  version?: string | number,
): Remote<OutputOf<N>> {
  const key = input && JSON.stringify([name, input]);
  const [result, setResult] = useState<Result<OutputOf<N>>>({});
  const [running] = useState({ isBusy: false, next: undefined as (() => Promise<void>) | undefined });
  useEffect(() => {
    if (input === undefined) return undefined;
    let isWanted = true;
    const run = async (): Promise<void> => {
      if (!isWanted) return;
      // One call at a time, and then only the newest: dragging the slider must not pile up work.
      running.next = running.isBusy ? run : undefined;
      if (running.isBusy) return;
      running.isBusy = true;
      try {
        setResult({ key, data: await call(name, input) });
      } catch (error) {
        const problem = problemOf(error);
        if (isWanted) setResult({ key, problem });
        if (problem.reason === 'unavailable') setTimeout(run, retryMs);
      }
      running.isBusy = false;
      void running.next?.();
    };
    void run();
    return () => {
      isWanted = false;
    };
  }, [key, version]);
  return remoteOf(result, key);
}

/** The feed's last message. No feed for `undefined`. */
export function useFeed<N extends FeedName>(name: N, input: InputOf<N> | undefined): Remote<OutputOf<N>> {
  const key = input && JSON.stringify([name, input]);
  const [result, setResult] = useState<Result<OutputOf<N>>>({});
  useEffect(() => {
    if (input === undefined) return undefined;
    return subscribe(name, input, {
      onMessage: (data) => setResult({ key, data }),
      onEnd: (problem) => problem && setResult({ key, problem }),
    }).close;
  }, [key]);
  return remoteOf(result, key);
}

function remoteOf<T>({ data, problem, key }: Result<T>, wanted: string | undefined): Remote<T> {
  if (wanted === undefined) return { isLoading: false };
  return { data, problem: key === wanted ? problem : undefined, isLoading: key !== wanted };
}
