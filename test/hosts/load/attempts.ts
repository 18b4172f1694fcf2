/** One request of a client. */
export interface Attempt {
  /** When it ended, in seconds of the kernel's uptime, which all hosts and pods share. */
  readonly at: number;
  readonly isOk: boolean;
  /** What was acknowledged, or the error. */
  readonly detail: string;
}

export interface Outage {
  /** The longest time without a success. It includes the client's own interval and timeout. */
  readonly stopSeconds: number;
  /** Shows a partial outage, in which some requests succeed. */
  readonly failures: number;
  readonly requests: number;
}

const steadySeconds = 3;
const steadyAttempts = 4;

/** Lines are `UPTIME ok|failed DETAIL`. One that is still being written is left out. */
export function parseAttempts(text: string): Attempt[] {
  return [...text.matchAll(/^([\d.]+) (ok|failed) ?(.*)\n/gm)].map(([, at, outcome, detail = '']) => ({
    at: Number(at),
    isOk: outcome === 'ok',
    detail,
  }));
}

export function outageOf(attempts: readonly Attempt[], from: number, to: number): Outage {
  const within = attempts.filter(({ at }) => at >= from && at <= to);
  const successes = within.filter(({ isOk }) => isOk).map(({ at }) => at);
  const gaps = [...successes, to].map((at, index) => at - (successes[index - 1] ?? from));
  return { stopSeconds: Math.max(...gaps), failures: within.length - successes.length, requests: within.length };
}

export function worstOf(outages: readonly Outage[]): Outage {
  return {
    stopSeconds: Math.max(...outages.map(({ stopSeconds }) => stopSeconds)),
    failures: outages.reduce((sum, { failures }) => sum + failures, 0),
    requests: outages.reduce((sum, { requests }) => sum + requests, 0),
  };
}

/** Whether the client's latest requests since `from` have all succeeded, over some seconds and until now. */
export function isSteady(attempts: readonly Attempt[], from: number, now: number): boolean {
  const run = attempts.slice(attempts.findLastIndex(({ at, isOk }) => !isOk || at < from) + 1);
  const [first, last] = [run[0]?.at ?? 0, run.at(-1)?.at ?? 0];
  return run.length >= steadyAttempts && last - first >= steadySeconds && now - last < steadySeconds;
}
