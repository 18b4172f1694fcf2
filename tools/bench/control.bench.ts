import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Deployment, Pod } from '@orrery/api/objects';
import { ClusterSnapshot, startCluster, type TestCluster } from '@orrery/testing';
import { asList, foreignDeployments } from '../../test/support/foreign-dump.ts';
import { exampleDeployment } from './cluster/example-objects.ts';
import type { Benchmark, Figure } from './report/figure.ts';

async function timed<T>(work: () => Promise<T>): Promise<[milliseconds: number, result: T]> {
  const begun = performance.now();
  const result = await work();
  return [performance.now() - begun, result];
}

async function rollOut(cluster: TestCluster, ...deployment: Parameters<typeof exampleDeployment>): Promise<void> {
  const [name, replicas] = deployment;
  await cluster.api.create(Deployment, exampleDeployment(...deployment));
  await cluster.waitFor(Deployment, { namespace: 'default', name }, (now) => now?.status.readyReplicas === replicas);
}

/** The restore undoes a rollout of ten more pods. The medians of three. */
async function snapshotFigures(nodes: number, pods: number): Promise<Figure[]> {
  const cluster = await startCluster({ nodes });
  await rollOut(cluster, 'web', pods);
  const from = await cluster.snapshot();
  const times = { restore: [] as number[], fork: [] as number[] };
  for (let round = 0; round < 3; round++) {
    await rollOut(cluster, 'more', 10);
    times.restore.push((await timed(() => cluster.restore(from)))[0]);
    const [milliseconds, fork] = await timed(() => startCluster({ from }));
    times.fork.push(milliseconds);
    await fork.close();
  }
  await cluster.close();
  return Object.entries(times).map(([what, all]) => {
    return {
      name: `${what} with ${pods} pods on ${nodes} nodes`,
      value: all.sort((a, b) => a - b)[1],
      unit: 'ms',
    };
  });
}

const snapshots: Benchmark = {
  name: 'control-snapshots',
  about: 'restore and fork of a test cluster',
  run: async () => [...(await snapshotFigures(3, 100)), ...(await snapshotFigures(50, 5_000))],
};

const day: Benchmark = {
  name: 'control-day',
  about: 'an advance by 24 hours of a cluster in real time with 3 nodes and 30 pods with probes',
  async run() {
    const cluster = await startCluster({ nodes: 3, time: 'real' });
    const probe = { httpGet: { path: '/', port: 8080 } };
    await rollOut(cluster, 'web', 30, { readinessProbe: probe, livenessProbe: probe });
    const [milliseconds] = await timed(() => cluster.clock.advance('24h'));
    await cluster.close();
    return [{ name: 'a day of cluster time', value: milliseconds / 1000, unit: 's' }];
  },
};

const importing: Benchmark = {
  name: 'control-import',
  about: 'from a JSON dump of 500 nodes and 15,000 pods until every kubelet has reported its pods',
  async run({ folder }) {
    const objects = foreignDeployments(500, 150, 100);
    const file = join(folder, 'dump.json');
    writeFileSync(file, asList(objects));
    const [readMs, from] = await timed(async () => ClusterSnapshot.fromDump(file));
    const [startMs, cluster] = await timed(async () => {
      const started = await startCluster({ from });
      await started.settle();
      return started;
    });
    await cluster.time.advance('1m');
    const before = new Set(objects.map(({ metadata }) => metadata.uid));
    const { items } = await cluster.api.list(Pod);
    const kept = items.filter(({ metadata, status }) => before.has(metadata.uid) && status.hostIP !== undefined).length;
    await cluster.close();
    const note = `reading ${(readMs / 1000).toFixed(1)} s; ${kept} of ${items.length} pods run where they were`;
    const value = kept === 15_000 && items.length === kept ? (readMs + startMs) / 1000 : undefined;
    return [{ name: 'import', value, unit: 's', note }];
  },
};

export const controlBenchmarks = [snapshots, day, importing];
