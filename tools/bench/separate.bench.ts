import { setTimeout as sleep } from 'node:timers/promises';
import { processorSeconds, proportionalMegabytes } from './cluster/process-tree.ts';
import { besideUpstream, type Measure } from './compare/beside-upstream.ts';
import { SequentialClient } from './http/sequential-requests.ts';
import { startWholeCluster } from './planes/whole-cluster.ts';
import type { Benchmark } from './report/figure.ts';

/** By then, V8 has collected the garbage of the start, for which Node 26 waits 30 s, and the launcher's probes have slowed down. */
const settleMs = 45_000;
/** Two renewals of a node's Lease. */
const idleMs = 20_000;
const requests = 1_500;

type Result = Awaited<ReturnType<typeof run>>;

const measures: readonly Measure<Result>[] = [
  { title: 'start to a Ready node', unit: 'ms', of: ({ startMs }) => startMs },
  { title: 'idle CPU time', unit: 'ms/s', of: ({ idleMsPerSecond }) => idleMsPerSecond },
  { title: 'idle memory', unit: 'MB', of: ({ megabytes }) => megabytes },
  { title: "one client's request", unit: 'ms', of: ({ requestMs }) => requestMs },
];

export const separateServices: Benchmark = {
  name: 'separate',
  about: "start, idle cost and one client's requests with --processes --node-processes shared, and on upstream",
  run: (bench) => besideUpstream({ name: 'separate services', measures, run }, bench),
};

async function run(folder: string, build: string | undefined) {
  await using cluster = await startWholeCluster(folder, 1, build);
  await sleep(settleMs);
  const processIds = cluster.processIds();
  const total = (read: (processId: number) => number) => processIds.reduce((sum, id) => sum + read(id), 0);
  const before = total(processorSeconds);
  await sleep(idleMs);
  const idleMsPerSecond = ((total(processorSeconds) - before) * 1e6) / idleMs;
  const megabytes = total(proportionalMegabytes);
  using client = new SequentialClient(cluster.access);
  await client.prepare('built-in');
  const begun = performance.now();
  await client.run('built-in', requests);
  return { startMs: cluster.startMs, idleMsPerSecond, megabytes, requestMs: (performance.now() - begun) / requests };
}
