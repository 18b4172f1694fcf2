import { fileURLToPath } from 'node:url';
import { startCluster } from '@orrery/testing';
import { runProgram } from './cluster/child-process.ts';
import { wallSeconds } from './compare/runs.ts';
import { idleHours } from './compare/workloads.ts';
import type { Benchmark } from './report/figure.ts';
import { standingTargets } from './report/standing-targets.ts';
import { median } from './report/statistics.ts';
import type { ClusterCost } from './test-cluster/largest-cluster.ts';

const hourMs = 3_600_000;
/** Node's default heap limit is 4 GB at most. Without the other two, V8 collects the whole heap for each 64 MB of buffers, or lets garbage grow by gigabytes. */
const largeHeap = [
  '--max-old-space-size=6200',
  '--external-memory-accounted-in-global-limit',
  '--heap-growing-percent=15',
];

export const largestCluster: Benchmark = {
  name: 'largest-cluster',
  about: "upstream's maximum of 5,000 nodes and 150,000 pods in one test cluster: peak memory. Can take hours",
  async run() {
    const [nodes, pods] = [5_000, 150_000];
    // Longer than a node's grace period, so that one without heartbeats would not stay Ready.
    const cost = await costOf(nodes, pods, '61s');
    const note = `${cost.readyNodes} nodes and ${cost.readyPods} pods are Ready; start ${Math.round(cost.startSeconds)} s, rollout ${Math.round(cost.rolloutSeconds)} s`;
    const isWhole = cost.readyNodes === nodes && cost.readyPods === pods;
    return [
      {
        name: 'peak RSS of 5,000 nodes with 150,000 pods',
        value: isWhole ? cost.peakResidentBytes / 1e9 : undefined,
        unit: 'GB',
        note,
      },
    ];
  },
};

export const podMemory: Benchmark = {
  name: 'pod-memory',
  about: 'heap and buffers of a running pod in a test cluster, after compaction',
  async run() {
    const pods = 3_000;
    const [idle, busy] = [await costOf(30, 0, '11m'), await costOf(30, pods, '11m')];
    const value = (busy.podBytes - idle.podBytes) / pods / 1000;
    return [{ name: 'memory per running pod, after compaction', value, unit: 'kB' }];
  },
};

export const virtualTime: Benchmark = {
  name: 'virtual-time',
  about: 'a test cluster with three idle nodes: its second hour, and a day with skipIdle',
  async run(bench) {
    const cluster = await startCluster({ nodes: 3 });
    await cluster.time.advance(hourMs);
    const begun = performance.now();
    await cluster.time.advance(hourMs);
    const value = hourMs / (performance.now() - begun);
    await cluster.close();
    return [
      {
        name: 'virtual time against real time, three idle nodes',
        value,
        unit: '×',
      },
      { ...standingTargets.idleDay, value: median(await wallSeconds(idleHours(24), 3, bench)) },
    ];
  },
};

async function costOf(nodes: number, pods: number, time: string): Promise<ClusterCost> {
  const script = fileURLToPath(new URL('./test-cluster/largest-cluster.ts', import.meta.url));
  const flags = ['--expose-gc', ...largeHeap];
  return JSON.parse(await runProgram(process.execPath, [...flags, script, String(nodes), String(pods), time]));
}
