import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterAccess } from '@orrery/client';
import { OrreryCluster } from './cluster/orrery-cluster.ts';
import { SequentialClient, type Subject } from './http/sequential-requests.ts';
import { type Benchmark, type Figure, ratioFigure } from './report/figure.ts';
import { median } from './report/statistics.ts';
import { missingPrograms } from './upstream/upstream-cluster.ts';
import { UpstreamControlPlane } from './upstream/upstream-control-plane.ts';

const requests = 1_500;
const rounds = 3;

export const sequentialRequests: Benchmark = {
  name: 'requests',
  about: `${requests} requests of one HTTP/2 client on a new cluster, also with kube-apiserver and etcd`,
  run: async ({ folder }) => [...(await compare('built-in', folder)), ...(await compare('custom', folder))],
};

async function compare(subject: Subject, folder: string): Promise<Figure[]> {
  const missing = missingPrograms().filter((program) => program === 'etcd' || program === 'kube-apiserver');
  const rates = { ours: [] as number[], upstream: [] as number[] };
  const newFolder = () => mkdtempSync(join(folder, 'run-'));
  for (let round = 0; round < rounds; round++) {
    rates.ours.push(await rateOn(OrreryCluster.up(newFolder(), ['--bus', 'memory']), subject));
    if (missing.length === 0) rates.upstream.push(await rateOn(UpstreamControlPlane.start(newFolder()), subject));
  }
  const figure = (where: string, samples: readonly number[]): Figure => ({
    name: `sequential requests for ${subject} resources: ${where}`,
    value: samples.length > 0 ? median(samples) : undefined,
    unit: '/s',
    note: samples.length > 0 ? `median of ${rounds}` : `not on PATH: ${missing.join(', ')}`,
  });
  const [ours, upstream] = [figure('Orrery', rates.ours), figure('upstream', rates.upstream)];
  const name = `${ours.name}, against upstream`;
  return [upstream, ours, ratioFigure(name, ours, upstream)];
}

async function rateOn(
  starting: Promise<AsyncDisposable & { readonly access: ClusterAccess }>,
  subject: Subject,
): Promise<number> {
  await using cluster = await starting;
  using client = new SequentialClient(cluster.access);
  await client.prepare(subject);
  const begun = performance.now();
  await client.run(subject, requests);
  return (requests * 1000) / (performance.now() - begun);
}
