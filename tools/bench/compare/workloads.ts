import { join } from 'node:path';
import { Responder } from '../cluster/child-process.ts';
import { OrreryCluster } from '../cluster/orrery-cluster.ts';
import { endedChildrenSeconds, processTree } from '../cluster/process-tree.ts';
import { SequentialClient, type Subject } from '../http/sequential-requests.ts';
import { profiledRun } from '../profile/profiled-run.ts';
import type { Bench } from '../report/figure.ts';
import { type Envtest, withEnvtest, writeAssets } from '../test-cluster/envtest-way.ts';
import { podsUntilRunning } from '../throughput.bench.ts';
import { type Cost, costIn, cpuSecondsOf, megabytesOf } from './cost.ts';
import type { TestClusterWorkload } from './in-test-cluster.ts';
import { afresh, type Workload } from './runs.ts';

const scaled = (size: number): number => Math.ceil(size * Number(process.env.ORRERY_BENCH_SCALE ?? 1));
/** The default of a user without root. */
const simulated = ['--containers', 'simulated'];

function rollout(pods: number, options: readonly string[]): Workload {
  return afresh(`${pods} pods on orrery up ${options.join(' ')}`, async (checkout, bench) => {
    await using cluster = await OrreryCluster.up(bench.folder, [...simulated, ...options], checkout);
    return await costOn(cluster, bench, async () => {
      const { running } = await podsUntilRunning(cluster.access, pods, []);
      if (running < pods) throw new Error(`only ${running} of ${pods} pods run`);
    });
  });
}

function requests(subject: Subject, count: number): Workload {
  return afresh(`${requestsText(subject, count)} on a new orrery up --bus memory`, async (checkout, bench) => {
    await using cluster = await OrreryCluster.up(bench.folder, ['--bus', 'memory'], checkout);
    using client = new SequentialClient(cluster.access);
    await client.prepare(subject);
    return await costOn(cluster, bench, () => client.run(subject, count));
  });
}

function requestsText(subject: Subject, count: number): string {
  return `${count} sequential HTTPS requests for ${subject} resources`;
}

function costOn(cluster: OrreryCluster, bench: Bench, work: () => Promise<void>): Promise<Cost> {
  return profiledRun('the launcher', cluster, bench, () => costIn(processTree(cluster.launcherProcessId), work));
}

async function startOfUp(checkout: string, { folder }: Bench): Promise<Cost> {
  const before = endedChildrenSeconds(process.pid);
  await using cluster = await OrreryCluster.up(folder, simulated, checkout);
  const processIds = processTree(cluster.launcherProcessId);
  const cpuSeconds = endedChildrenSeconds(process.pid) - before + cpuSecondsOf(processIds);
  return { cpuSeconds, seconds: cluster.upMs / 1000, megabytes: megabytesOf(processIds) };
}

/** Each run starts new servers, as a suite does. */
function onEnvtest(about: string, measure: (envtest: Envtest) => Promise<Cost>): Workload {
  return {
    about,
    async setUp(checkout, { folder }) {
      const assets = await writeAssets(checkout, folder);
      // The first start compiles what later ones find in a cache.
      await withEnvtest(assets, folder, async () => undefined);
      return (run) => withEnvtest(assets, run.folder, measure);
    },
  };
}

function envtestRequests(subject: Subject, count: number): Workload {
  return onEnvtest(`${requestsText(subject, count)} on a new orrery envtest`, async ({ access, processIds }) => {
    using client = new SequentialClient(access);
    await client.prepare(subject);
    return await costIn(processIds, () => client.run(subject, count));
  });
}

function testClusterProcess(checkout: string, name: TestClusterWorkload, size: number): Responder {
  return new Responder(join(import.meta.dirname, 'in-test-cluster.ts'), [checkout, name, String(size)]);
}

function inTestCluster(name: TestClusterWorkload, size: number, about: (size: number) => string): Workload {
  return afresh(about(size), async (checkout) => {
    await using child = testClusterProcess(checkout, name, size);
    await child.request('set up');
    return await child.request<Cost>('run');
  });
}

/** Filling the cluster takes far longer than a diagnosis, which changes nothing, so all runs share one. */
export function problems(pods: number): Workload {
  return {
    about: `the problems of ${pods} pods`,
    async setUp(checkout, _, cleanUp) {
      const child = cleanUp.use(testClusterProcess(checkout, 'problems', pods));
      await child.request('set up');
      return () => child.request<Cost>('run');
    },
  };
}

export function idleHours(hours: number): Workload {
  return inTestCluster('idleHours', hours, () => `${hours} idle hours of 3 nodes in virtual time`);
}

export const workloads: Record<string, Workload> = {
  pods: rollout(scaled(1_000), ['--bus', 'memory', '--nodes', '100']),
  processes: rollout(scaled(300), ['--processes', '--nodes', '3']),
  'requests-built-in': requests('built-in', scaled(1_500)),
  'requests-custom': requests('custom', scaled(1_500)),
  'start-up': afresh('orrery up, until the command ends', startOfUp),
  'start-envtest': onEnvtest('orrery envtest, until the first write', async ({ start }) => start),
  'envtest-built-in': envtestRequests('built-in', scaled(1_500)),
  'envtest-custom': envtestRequests('custom', scaled(1_500)),
  'start-further': inTestCluster('furtherClusters', 5, (count) => `each of ${count} further test clusters`),
  nodes: inTestCluster('nodes', scaled(1_000), (nodes) => `start of ${nodes} nodes`),
  restore: inTestCluster('restore', scaled(5_000), (pods) => `restore of ${pods} pods, 1% of them changed`),
  day: inTestCluster('hours', scaled(24), (hours) => `${hours} hours with 3 nodes and 30 pods with probes`),
  'idle-day': idleHours(scaled(24)),
  problems: problems(scaled(5_000)),
};
