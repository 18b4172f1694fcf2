import { join } from 'node:path';
import { type ApiObject, Deployment, type Draft, Job, type ResourceType, StatefulSet } from '@orrery/api/objects';
import { HttpApiClient } from '@orrery/client';
import { SystemTimers } from '@orrery/runtime';
import { exampleDeployment, examplePod } from './cluster/example-objects.ts';
import { OrreryCluster } from './cluster/orrery-cluster.ts';
import { proportionalMegabytes } from './cluster/process-tree.ts';
import { profiledRun } from './profile/profiled-run.ts';
import type { Bench, Benchmark, Figure } from './report/figure.ts';

const limitMs = 300_000;
const metadata = { namespace: 'default', name: 'bench' };
const spec = { containers: examplePod('').spec?.containers ?? [] };
const labels = { app: 'bench' };

export const workloads: Benchmark = {
  name: 'workloads',
  about: 'a Job of 1,000 short pods, 100 at a time, and a StatefulSet of 100, one by one, on 100 simulated nodes',
  async run(bench: Bench): Promise<Figure[]> {
    await using cluster = await OrreryCluster.up(join(bench.folder, 'workloads'), [
      '--bus',
      'memory',
      '--nodes',
      '100',
    ]);
    const timed = async (name: string, work: () => Promise<number>): Promise<Figure> => ({
      name,
      value: await profiledRun(name, cluster, bench, work),
      unit: 'ms',
    });
    const annotations = { 'simulation.orrery.dev/web.exit-after': '10ms' };
    const short = { metadata: { annotations }, spec: { ...spec, restartPolicy: 'Never' } };
    const job = { metadata, spec: { completions: 1_000, parallelism: 100, template: short } };
    const set = {
      metadata,
      spec: { replicas: 100, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
    };
    return [
      await timed('StatefulSet of 100 pods, until all are ready', () =>
        timeUntil(cluster, StatefulSet, set, ({ status }) => status.readyReplicas === 100),
      ),
      await timed('Job of 1,000 short pods, until it is complete', () =>
        timeUntil(cluster, Job, job, ({ status }) => status.completionTime !== undefined),
      ),
    ];
  },
};

export const crowdedMemory: Benchmark = {
  name: 'crowded',
  about: 'memory (PSS) of a cluster in one process with up to 50,000 pods, of which its 250 nodes run 27,500',
  async run({ folder, progress }: Bench): Promise<Figure[]> {
    await using cluster = await OrreryCluster.up(join(folder, 'crowded'), ['--bus', 'memory', '--nodes', '250']);
    const figures: Figure[] = [];
    for (let thousands = 1; thousands <= 50; thousands++) {
      const draft = exampleDeployment(`bench-${thousands}`, 1_000);
      const counted = thousands <= 27 ? 'readyReplicas' : 'replicas';
      const ms = await timeUntil(cluster, Deployment, draft, ({ status }) => status[counted] === 1_000);
      const value = proportionalMegabytes(cluster.launcherProcessId);
      progress(`${thousands},000 pods: ${Math.round(value)} MB, the last thousand in ${Math.round(ms)} ms`);
      if (thousands === 5 || thousands % 25 === 0)
        figures.push({ name: `memory with ${thousands},000 pods`, value, unit: 'MB' });
    }
    return figures;
  },
};

/** Milliseconds from the object's creation until it meets the condition. */
async function timeUntil<T extends ApiObject>(
  cluster: OrreryCluster,
  type: ResourceType<T>,
  draft: Draft<T>,
  condition: (object: T) => boolean,
): Promise<number> {
  const api = new HttpApiClient(cluster.access, new SystemTimers());
  try {
    const started = performance.now();
    const { name, resourceVersion } = (await api.create(type, draft)).metadata;
    const options = { resourceVersion, fieldSelector: `metadata.name=${name}`, signal: AbortSignal.timeout(limitMs) };
    for await (const event of await api.watch(type, options)) {
      if (event.type === 'MODIFIED' && condition(event.object)) return performance.now() - started;
    }
    throw new Error(`${type.resource}/${name} was not done within ${limitMs / 1000} s`);
  } finally {
    api.close();
  }
}
