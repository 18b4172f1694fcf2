import { setTimeout as sleep } from 'node:timers/promises';
import { besideUpstream, type Measure } from './compare/beside-upstream.ts';
import { startWholeCluster } from './planes/whole-cluster.ts';
import type { Benchmark } from './report/figure.ts';
import { percentile } from './report/statistics.ts';
import { type Latencies, measureLatencies } from './slo/measure-latencies.ts';

const size = { namespaces: 100, definitions: 500 };
const nodes = 2;
/** So that the work of the start is not counted. */
const settleMs = 3_000;

type Result = Awaited<ReturnType<typeof measureLatencies>>;

/** With the p99 that upstream's SLOs allow. */
const requests: readonly (readonly [keyof Latencies, string])[] = [
  ['write', 'a write (SLO: 1 s)'],
  ['read', 'a read (SLO: 1 s)'],
  ['list', 'a list of all pods (SLO: 30 s)'],
];

function measuresOf(during: string, samples: (result: Result) => number[], what: string): Measure<Result>[] {
  return Object.entries({ p50: 0.5, p99: 0.99, maximum: 1 }).map(([name, share]) => ({
    title: `${during}, ${name} of ${what}`,
    unit: 'ms',
    isDetail: name !== 'p99',
    of: (result) => percentile(samples(result), share),
  }));
}

const measures = [
  ...requests.flatMap(([kind, what]) => measuresOf('namespaces', (result) => result.namespaces[kind], what)),
  ...measuresOf('namespaces', (result) => result.namespaces.podStart, "a pod's start (SLO: 5 s)"),
  ...requests.flatMap(([kind, what]) => measuresOf('CRDs', (result) => result.definitions[kind], what)),
];

export const slo: Benchmark = {
  name: 'slo',
  about: `latencies of separate services and of upstream, while ${size.namespaces} namespaces come and go, and then ${size.definitions} CRDs arrive`,
  run: (bench) => besideUpstream({ name: 'under load', measures, run }, bench),
};

async function run(folder: string, build: string | undefined): Promise<Result> {
  await using cluster = await startWholeCluster(folder, nodes, build);
  await sleep(settleMs);
  return await measureLatencies(cluster.access, size);
}
