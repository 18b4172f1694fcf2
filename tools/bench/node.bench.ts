import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { Deployment, Pod } from '@orrery/api/objects';
import { HttpApiClient } from '@orrery/client';
import { SystemTimers } from '@orrery/runtime';
import { runProgram } from './cluster/child-process.ts';
import { exampleDeployment, examplePod } from './cluster/example-objects.ts';
import { modes } from './cluster/modes.ts';
import { OrreryCluster } from './cluster/orrery-cluster.ts';
import { RunningPods } from './cluster/pod-watch.ts';
import { processorSeconds, processTree, proportionalMegabytes } from './cluster/process-tree.ts';
import type { Benchmark, Figure } from './report/figure.ts';
import { percentile } from './report/statistics.ts';
import type { NodesCost } from './test-cluster/many-nodes.ts';
import { missingNodePrograms, startUpstreamNode } from './upstream/upstream-node.ts';

const samples = 11;
const fullNode = 110;
const manyNodes = 1000;
const settleMs = 5_000;
const idleMs = 30_000;
const limitMs = 120_000;
const realNode = ['--containers', 'runc', '--processes'];

export const nodeLatency = withRealPods({
  name: 'node-latency',
  about: "a real pod from create to Running, against upstream's kubelet with containerd under the same control plane",
  async run({ folder }) {
    const name = 'real pod, create to Running, p50';
    const ours = await medianStart(join(folder, 'ours'), false);
    const missing = missingNodePrograms().join(', ');
    const theirs = missing ? undefined : await medianStart(join(folder, 'theirs'), true);
    return [
      { name, value: ours, unit: 'ms' },
      {
        name: `${name}, against upstream`,
        value: theirs && ours / theirs,
        unit: '×',
      },
      {
        name: `${name}, upstream's kubelet with containerd`,
        value: theirs,
        unit: 'ms',
        note: missing && `not on PATH: ${missing}`,
      },
    ];
  },
});

export const nodeFull = withRealPods({
  name: 'node-full',
  about: `${fullNode} real pods on one node: time, memory, and processor time when idle`,
  async run({ folder }) {
    await using cluster = await OrreryCluster.up(join(folder, 'full'), realNode);
    using watch = await RunningPods.follow(cluster.access);
    const api = new HttpApiClient(cluster.access, new SystemTimers());
    const begun = performance.now();
    await api.create(Deployment, exampleDeployment('full', fullNode)).finally(() => api.close());
    await inTime(watch.until(() => watch.count >= fullNode));
    const seconds = (performance.now() - begun) / 1000;
    const kubelet = cluster.processId('kubelet-node-1');
    const runtime = cluster.processId('container-runtime-node-1');
    const spent = () => processorSeconds(kubelet) + processorSeconds(runtime);
    await sleep(settleMs);
    const before = spent();
    await sleep(idleMs);
    const idlePercent = ((spent() - before) * 100_000) / idleMs;
    const figure = (name: string, value: number, unit: string): Figure => ({
      name: `${fullNode} real pods: ${name}`,
      value,
      unit,
    });
    return [
      figure('Deployment to Running', seconds, 's'),
      figure('memory of the kubelet', proportionalMegabytes(kubelet), 'MB'),
      figure('memory of the runtime', proportionalMegabytes(runtime), 'MB'),
      figure('memory of the runtime with shims and containers', treeMegabytes(runtime), 'MB'),
      figure('kubelet and runtime when idle', idlePercent, '% of a core'),
    ];
  },
});

export const nodeSimulated: Benchmark = {
  name: 'node-simulated',
  about: `${manyNodes} simulated nodes in one test cluster: memory a node`,
  async run() {
    const script = fileURLToPath(new URL('./test-cluster/many-nodes.ts', import.meta.url));
    const measure = async (nodes: number) =>
      JSON.parse(await runProgram(process.execPath, ['--expose-gc', script, String(nodes)])) as NodesCost;
    const [one, many] = [await measure(1), await measure(manyNodes)];
    return [
      {
        name: `${manyNodes} simulated nodes: start, until a pod runs on the last`,
        value: many.seconds,
        unit: 's',
      },
      {
        name: `${manyNodes} simulated nodes: memory a node`,
        value: (many.residentBytes - one.residentBytes) / 1000 / (manyNodes - 1),
        unit: 'kB',
      },
    ];
  },
};

/** One pod after the other. The first, which waits for node and image, does not count. */
async function medianStart(folder: string, isUpstream: boolean): Promise<number> {
  await using cluster = await OrreryCluster.up(folder, [
    ...realNode,
    ...(isUpstream ? ['--without', 'kubelet,container-runtime,pod-network,kube-proxy'] : []),
  ]);
  await using _node = isUpstream ? await startUpstreamNode(folder) : undefined;
  using watch = await RunningPods.follow(cluster.access);
  const api = new HttpApiClient(cluster.access, new SystemTimers());
  const times: number[] = [];
  for (let index = 0; index <= samples; index++) {
    // Upstream looks at its containers once a second: the pods are spread over that second.
    await sleep((index * 1000) / samples);
    const begun = performance.now();
    await api.create(Pod, examplePod(`pod-${index}`));
    times.push((await inTime(watch.whenRunning(`pod-${index}`))) - begun);
  }
  api.close();
  return percentile(times.slice(1), 0.5);
}

function withRealPods(benchmark: Benchmark): Benchmark {
  return {
    ...benchmark,
    async run(bench) {
      const note = modes().find(({ options }) => options.includes('runc'))?.obstacle;
      return note ? [{ name: benchmark.about, value: undefined, unit: '', note }] : benchmark.run(bench);
    },
  };
}

function inTime<T>(running: Promise<T>): Promise<T> {
  const late = sleep(limitMs, undefined, { ref: false }).then(() =>
    Promise.reject(new Error(`pods do not run after ${limitMs / 1000} s`)),
  );
  return Promise.race([running, late]);
}

function treeMegabytes(root: number): number {
  return processTree(root).reduce((sum, processId) => sum + proportionalMegabytes(processId), 0);
}
