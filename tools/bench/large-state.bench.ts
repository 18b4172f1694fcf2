import { randomBytes } from 'node:crypto';
import { rmSync } from 'node:fs';
import { forEachBounded } from '@orrery/runtime';
import { proportionalMegabytes } from './cluster/process-tree.ts';
import { besideUpstream, type Measure } from './compare/beside-upstream.ts';
import { JsonSession } from './http/json-session.ts';
import { type StoringCluster, startStoringCluster } from './large-state/storing-cluster.ts';
import type { Benchmark } from './report/figure.ts';
import { secondsOf } from './report/seconds-of.ts';
import { until } from './upstream/upstream-control-plane.ts';

const configMaps = Math.ceil(10_000 * Number(process.env.ORRERY_BENCH_SCALE ?? 1));
const dataBytes = 100_000;
const collection = '/api/v1/namespaces/large/configmaps';

const units = { writing: 's', memory: 'MB', restart: 's', backup: 's', restore: 's', "the namespace's deletion": 's' };
type Result = Record<keyof typeof units, number>;

const measures = Object.entries(units).map(
  ([title, unit]): Measure<Result> => ({ title, unit, of: (result) => result[title as keyof Result] }),
);
const name = `${(configMaps * dataBytes) / 1e6} MB of ConfigMaps`;

export const largeState: Benchmark = {
  name: 'large-state',
  about: `a restart, a backup, a restore and a namespace's deletion with ${name}, beside upstream`,
  run: (bench) => besideUpstream({ name, measures, run, needs: ['etcdctl'] }, bench),
};

async function run(folder: string, build: string | undefined): Promise<Result> {
  using _ = { [Symbol.dispose]: () => rmSync(folder, { recursive: true }) };
  await using cluster = await startStoringCluster(folder, build);
  const served = (step: () => Promise<void>) => secondsOf(() => step().then(() => untilServed(cluster)));
  return {
    writing: await secondsOf(() => fill(cluster)),
    memory: cluster.processIds().reduce((sum, id) => sum + proportionalMegabytes(id), 0),
    restart: await served(cluster.restart),
    backup: await secondsOf(cluster.backUp),
    restore: await served(cluster.restore),
    "the namespace's deletion": await secondsOf(() => deleteNamespace(cluster)),
  };
}

async function fill(cluster: StoringCluster): Promise<void> {
  using session = new JsonSession(cluster.access());
  await session.send('POST', '/api/v1/namespaces', { metadata: { name: 'large' } });
  await forEachBounded([...Array(configMaps).keys()], 8, async (index) => {
    const data = { text: randomBytes((dataBytes * 3) / 4).toString('base64') };
    await session.send('POST', collection, { metadata: { name: `map-${index}` }, data });
  });
}

/** Until the watch cache has all objects: a list from it, by a label that none has, succeeds. */
function untilServed(cluster: StoringCluster): Promise<void> {
  return until(async () => {
    using session = new JsonSession(cluster.access());
    await session.send('GET', `${collection}?resourceVersion=0&labelSelector=none`);
    return Boolean(await session.send('GET', `${collection}/map-${configMaps - 1}`));
  }, 'the restarted cluster');
}

async function deleteNamespace(cluster: StoringCluster): Promise<void> {
  using session = new JsonSession(cluster.access());
  await session.send('DELETE', '/api/v1/namespaces/large');
  const isGone = async () => !JSON.stringify(await session.send('GET', '/api/v1/namespaces')).includes('"large"');
  await until(isGone, 'the deletion of the namespace');
}
