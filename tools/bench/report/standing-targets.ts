import type { Figure, Target } from './figure.ts';

/** The targets of docs/performance.md. Other benchmarks have none, and must not get worse. */
export const standingTargets = {
  coldStartShareOfUpstream: { atMost: 0.25 },
  firstTestClusterMs: { atMost: 700 },
  furtherTestClusterMs: { atMost: 100 },
  requestRateTimesUpstream: { atLeast: 3 },
  podRateTimesUpstream: { atLeast: 6 },
  thousandNodesSeconds: { atMost: 3 },
  forkSmallMs: { atMost: 200 },
  forkLargeMs: { atMost: 1_000 },
  daySeconds: { atMost: 10 },
  idleOneProcessMb: { atMost: 100 },
  largestClusterGb: { atMost: 4 },
  failoverSeconds: { atMost: 3 },
} satisfies Record<string, Target>;

/** `ours` divided by `theirs`; not measured unless both are. */
export function ratioFigure(name: string, ours: Figure, theirs: Figure, target?: Target): Figure {
  const value = ours.value === undefined || theirs.value === undefined ? undefined : ours.value / theirs.value;
  return { name, value, unit: '×', target };
}
