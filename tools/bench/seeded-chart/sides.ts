import { chmodSync, copyFileSync, mkdirSync, mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { PersistentVolume } from '@orrery/api/objects';
import { storeArchive } from '@orrery/container-runtime';
import { checkout } from '../../pack/user-project.ts';
import { runProgram } from '../cluster/child-process.ts';
import { commandOf } from '../cluster/orrery-cluster.ts';
import { secondsOf } from '../report/seconds-of.ts';
import { startUpstreamHost } from '../upstream/upstream-host.ts';
import { redisImageName } from './redis-image.ts';
import { type Chart, RedisRelease, replicas } from './redis-release.ts';

export interface Inputs {
  readonly chart: Chart;
  /** The path of the image's archive. */
  readonly image: string;
  /** The snapshot file, which `exportFile` writes. */
  readonly file: string;
}

/** Each until every server has returned the seeded data. */
export interface Seconds {
  /** From nothing. */
  readonly start: number;
  /** From damaged data. */
  readonly reset: number;
}

/** Each needs a host of its own and an empty directory, and leaves its cluster running. */
export const sides = { exportFile, fromFile, upstream };

/** Installs and seeds the chart on Orrery. Returns the seconds that this took, without the export. */
async function exportFile(folder: string, { chart, image, file }: Inputs): Promise<number> {
  await storeArchive(readFileSync(image), redisImageName, join(folder, 'images'));
  const seconds = await secondsOf(async () => {
    await orrery(folder, 'up', '--containers=runc', '--bus=memory');
    await installAndSeed(releaseIn(folder, chart));
  });
  await orrery(folder, 'snapshot', 'save', 'seeded', '--volumes');
  await orrery(folder, 'snapshot', 'export', 'seeded', file, '--images');
  return seconds;
}

async function fromFile(folder: string, { chart, file }: Inputs): Promise<Seconds> {
  const start = await secondsOf(async () => {
    await orrery(folder, 'up', '--from', file);
    await releaseIn(folder, chart).verify();
  });
  const release = releaseIn(folder, chart);
  await release.damage();
  const reset = await secondsOf(async () => {
    await orrery(folder, 'snapshot', 'restore', 'seeded');
    await release.verify();
  });
  // Replication must work after the restore too.
  await release.damage();
  return { start, reset };
}

async function upstream(folder: string, { chart, image }: Inputs): Promise<Seconds> {
  mkdirSync(join(folder, 'images'));
  copyFileSync(image, join(folder, 'images/redis.tar'));
  const install = async (release: RedisRelease) => {
    await addVolumes(folder, release);
    await installAndSeed(release);
  };
  const start = await secondsOf(async () => {
    await startUpstreamHost(folder);
    await install(releaseIn(folder, chart));
  });
  const release = releaseIn(folder, chart);
  await release.damage();
  const reset = await secondsOf(async () => {
    await release.uninstall();
    await install(release);
  });
  return { start, reset };
}

async function installAndSeed(release: RedisRelease): Promise<void> {
  await release.install();
  await release.seed();
  await release.verify();
}

/** Empty static PVs, which spare upstream the time of a provisioner. */
async function addVolumes(folder: string, { api }: RedisRelease): Promise<void> {
  for (let index = 0; index < replicas; index++) {
    const path = mkdtempSync(join(folder, 'volume-'));
    chmodSync(path, 0o777);
    await api.create(PersistentVolume, {
      metadata: { generateName: 'data-' },
      spec: { accessModes: ['ReadWriteOnce'], capacity: { storage: '10Gi' }, hostPath: { path } },
    });
  }
}

function releaseIn(folder: string, chart: Chart): RedisRelease {
  return new RedisRelease(chart, join(folder, 'kubeconfig'));
}

function orrery(folder: string, ...args: string[]): Promise<string> {
  return runProgram(process.execPath, [commandOf(checkout), ...args, '--data', folder]);
}
