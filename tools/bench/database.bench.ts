import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { storeArchive } from '@orrery/container-runtime';
import { findProgram } from '@orrery/runtime';
import { checkout } from '../pack/user-project.ts';
import { runProgram } from './cluster/child-process.ts';
import { commandOf, OrreryCluster } from './cluster/orrery-cluster.ts';
import { postgresFolder, postgresImage } from './database/postgres-image.ts';
import type { Bench, Benchmark, Figure } from './report/figure.ts';
import { secondsOf } from './report/seconds-of.ts';
import { standingTargets } from './report/standing-targets.ts';
import { percentile } from './report/statistics.ts';
import { UpstreamControlPlane } from './upstream/upstream-control-plane.ts';
import { missingNodePrograms, startUpstreamNode } from './upstream/upstream-node.ts';

const rounds = 3;
const rows = 100_000;
const chart = join(import.meta.dirname, 'database/chart');
const { chartReady, chartRestore } = standingTargets;

/** Seconds. */
type Round = Partial<Record<'start' | 'upstream' | 'restore' | 'reinstall', number>>;

export const database: Benchmark = {
  name: 'database',
  about: 'a PostgreSQL chart from nothing to Ready beside upstream, and a restore of its data beside a reinstall',
  async run({ folder, progress }: Bench): Promise<Figure[]> {
    if (!postgresFolder || !findProgram('helm') || !findProgram('kubectl'))
      return [chartReady, chartRestore].map((one) => ({
        ...one,
        value: undefined,
        note: "needs helm, kubectl and Debian's postgresql",
      }));
    const missing = [
      ...(process.getuid?.() === 0 ? [] : ['root']),
      ...['etcd', 'kube-apiserver'].filter((program) => !findProgram(program)),
      ...missingNodePrograms(),
    ];
    const image = await postgresImage(postgresFolder);
    const all: Round[] = [];
    for (let round = 0; round < rounds; round++) {
      const ours = await onOrrery(join(folder, `orrery-${round}`), image);
      all.push(
        missing.length > 0 ? ours : { ...ours, upstream: await onUpstream(join(folder, `upstream-${round}`), image) },
      );
      progress(JSON.stringify(all.at(-1)));
    }
    const median = (name: keyof Round) =>
      percentile(
        all.map((round) => round[name] ?? 0),
        0.5,
      );
    const ratio = (one: keyof Round, other: keyof Round) => ({
      value: median(one) / median(other),
      note: `${median(one).toFixed(1)} against ${median(other).toFixed(1)} s`,
    });
    return [
      {
        ...chartReady,
        ...(missing.length > 0
          ? { value: undefined, note: `upstream needs ${missing.join(', ')}` }
          : ratio('start', 'upstream')),
      },
      { ...chartRestore, ...ratio('restore', 'reinstall') },
    ];
  },
};

async function onOrrery(folder: string, image: Uint8Array): Promise<Round> {
  await storeArchive(image, 'orrery.local/postgres:1', join(folder, 'images'));
  const kubeconfig = `--kubeconfig=${join(folder, 'kubeconfig')}`;
  const orrery = (...args: string[]) => runProgram(process.execPath, [commandOf(checkout), ...args, '--data', folder]);
  const sql = (text: string) => runProgram('kubectl', [kubeconfig, 'exec', 'postgres-0', '--', 'psql', '-Atc', text]);
  const fill = () => sql(`create table numbers as select generate_series(1, ${rows})`);
  await using cluster = await OrreryCluster.up(folder, ['--containers=runc', '--bus=memory']);
  const start = cluster.upMs / 1000 + (await secondsOf(() => install(kubeconfig)));
  await fill();
  await orrery('snapshot', 'save', 'filled', '--volumes');
  await sql('drop table numbers');
  const restore = await secondsOf(() => orrery('snapshot', 'restore', 'filled'));
  const count = Number(await sql('select count(*) from numbers'));
  if (count !== rows) throw new Error(`the restore brought back ${count} of ${rows} rows`);
  const reinstall = await secondsOf(async () => {
    await runProgram('helm', [kubeconfig, 'uninstall', 'postgres', '--wait']);
    await install(kubeconfig);
    await fill();
  });
  return { start, restore, reinstall };
}

/** It runs no DNS, kube-proxy or provisioner. As Orrery, it unpacks the image from an archive. */
async function onUpstream(folder: string, image: Uint8Array): Promise<number> {
  mkdirSync(join(folder, 'images'), { recursive: true });
  writeFileSync(join(folder, 'images/postgres.tar'), image);
  const begun = performance.now();
  await using plane = await UpstreamControlPlane.start(folder);
  await plane.startControllers();
  await using _node = await startUpstreamNode(folder);
  await install(`--kubeconfig=${plane.files.kubeconfig}`, `--set-string=hostPath=${join(folder, 'volume')}`);
  return (performance.now() - begun) / 1000;
}

function install(...flags: string[]): Promise<string> {
  return runProgram('helm', ['install', 'postgres', chart, '--wait', '--timeout=3m', ...flags]);
}
