import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Deployment } from '@orrery/api';
import { HttpApiClient } from '@orrery/client';
import { SystemTimers } from '@orrery/runtime';
import { exampleDeployment } from './cluster/example-objects.ts';
import { modes } from './cluster/modes.ts';
import { OrreryCluster } from './cluster/orrery-cluster.ts';
import { RunningPods } from './cluster/pod-watch.ts';
import { endpointOf } from './http/api-load.ts';
import { HttpConnection, requestBytes } from './http/http-connection.ts';
import { profiledRun } from './profile/profiled-run.ts';
import type { Bench, Benchmark, Figure } from './report/figure.ts';
import { percentile } from './report/statistics.ts';

const pods = 100;
const idleMs = 5_000;
const limitMs = 180_000;
/** Between two requests, so that the reader itself costs next to nothing. */
const pauseMs = 20;
const list = requestBytes('GET', '/api/v1/namespaces/default/pods?limit=500');

export const realPods: Benchmark = {
  name: 'real-pods',
  about: `${pods} real containers at once in the all-in-one process, and how long a list of pods takes meanwhile`,
  async run(bench: Bench): Promise<Figure[]> {
    const mode = modes().find(({ options }) => options.includes('runc'));
    const name = `list of pods while ${pods} real pods start`;
    if (!mode || mode.obstacle) return [{ name, value: undefined, unit: 'ms', note: mode?.obstacle ?? '' }];
    await using cluster = await OrreryCluster.up(join(bench.folder, 'real'), mode.options);
    const { before, samples, seconds, reached } = await startPods(cluster, bench);
    const [p50, p99, max] = [percentile(samples, 0.5), percentile(samples, 0.99), Math.max(...samples)];
    bench.progress(
      `${reached} pods Running after ${seconds.toFixed(1)} s; ${samples.length} lists, slowest ${max.toFixed()} ms`,
    );
    return [
      { name: 'list of pods on the idle cluster, p99', value: percentile(before, 0.99), unit: 'ms' },
      { name: `${name}, p50`, value: p50, unit: 'ms' },
      { name: `${name}, p99`, value: p99, unit: 'ms' },
      { name: `${pods} real pods, Deployment to Running`, value: seconds, unit: 's', note: `${reached} of ${pods}` },
    ];
  },
};

interface Start {
  /** Milliseconds of each list before there were pods, and while they started. */
  readonly before: readonly number[];
  readonly samples: readonly number[];
  readonly seconds: number;
  readonly reached: number;
}

async function startPods(cluster: OrreryCluster, bench: Bench): Promise<Start> {
  const api = new HttpApiClient(cluster.access, new SystemTimers());
  const reader = await HttpConnection.open(endpointOf(cluster));
  using watch = await RunningPods.follow(cluster.access);
  const before = await lists(reader, idleMs, () => false);
  const { samples, seconds } = await profiledRun('starting pods', cluster, bench, async () => {
    const started = performance.now();
    await api.create(Deployment, exampleDeployment('real', pods));
    const samples = await lists(reader, limitMs, () => watch.count >= pods);
    return { samples, seconds: (performance.now() - started) / 1000 };
  });
  reader.close();
  api.close();
  return { before, samples, seconds, reached: watch.count };
}

/** How long each list took, one after the other, until the time is over or enough has been seen. */
async function lists(reader: HttpConnection, durationMs: number, isEnough: () => boolean): Promise<number[]> {
  const samples: number[] = [];
  const end = performance.now() + durationMs;
  while (!isEnough() && performance.now() < end) {
    const asked = performance.now();
    await reader.request(list);
    samples.push(performance.now() - asked);
    await sleep(pauseMs);
  }
  return samples;
}
