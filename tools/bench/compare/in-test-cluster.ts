/**
 * One workload in a test cluster of the given checkout, for a `Responder`. The first message sets it up, and each further one gets the cost of a run.
 *
 *   in-test-cluster.ts CHECKOUT WORKLOAD SIZE
 */
import { createRequire } from 'node:module';
import type { TestCluster } from '@orrery/testing';
import { exampleDeployment } from '../cluster/example-objects.ts';
import { type Cost, costIn } from './cost.ts';

const [checkout, workload, size] = process.argv.slice(2);
const load = createRequire(`${checkout}/`);
const { startCluster }: typeof import('@orrery/testing') = load('@orrery/testing');
const { Deployment, Node, Pod }: typeof import('@orrery/api/objects') = load('@orrery/api/objects');
const { diagnoseCluster }: typeof import('@orrery/diagnosis') = load('@orrery/diagnosis');

type Run = () => Promise<Cost>;

const costOf = (work: () => Promise<unknown>): Promise<Cost> => costIn([process.pid], work);

const workloads = {
  async furtherClusters(clusters: number): Promise<Run> {
    await (await startCluster()).close();
    return async () => {
      const { cpuSeconds, seconds, megabytes } = await costOf(async () => {
        for (let index = 0; index < clusters; index++) await (await startCluster()).close();
      });
      return { cpuSeconds: cpuSeconds / clusters, seconds: seconds / clusters, megabytes };
    };
  },

  async nodes(nodes: number): Promise<Run> {
    return () =>
      costOf(async () => {
        const cluster = await startCluster({ nodes });
        await cluster.settle();
        const { items } = await cluster.api.list(Node);
        check(items.filter(isReady).length === nodes, 'not all nodes are Ready');
      });
  },

  /** A hundredth of the pods have been replaced since the snapshot. */
  async restore(pods: number): Promise<Run> {
    const cluster = await startCluster({ nodes: Math.ceil(pods / 100) });
    await rollOut(cluster, exampleDeployment('web', pods));
    const snapshot = await cluster.snapshot();
    const { items } = await cluster.api.list(Pod, { namespace: 'default' });
    return async () => {
      for (const { metadata } of items.slice(0, pods / 100)) await cluster.api.delete(Pod, inDefault(metadata.name));
      await cluster.time.advance('5s');
      const cost = await costOf(async () => {
        await cluster.restore(snapshot);
        await cluster.settle();
      });
      const restored = (await cluster.api.list(Pod, { namespace: 'default' })).items.filter(isReady);
      const uids = (all: typeof items) => all.map(({ metadata }) => metadata.uid).join();
      check(uids(restored) === uids(items), 'the restored pods differ');
      return cost;
    };
  },

  /** In real time, as on `orrery up`. */
  async hours(hours: number): Promise<Run> {
    const cluster = await startCluster({ nodes: 3, time: 'real' });
    const probe = { httpGet: { path: '/', port: 8080 } };
    await rollOut(cluster, exampleDeployment('web', 30, { readinessProbe: probe, livenessProbe: probe }));
    return async () => {
      const cost = await costOf(() => cluster.clock.advance(`${hours}h`));
      const { items } = await cluster.api.list(Pod, { namespace: 'default' });
      check(items.filter(isReady).length === 30, 'not all pods are Ready');
      return cost;
    };
  },

  async idleHours(hours: number): Promise<Run> {
    const cluster = await startSkippingIdle(3);
    await cluster.settle();
    return async () => {
      const cost = await costOf(() => cluster.time.advance(`${hours}h`));
      const { items } = await cluster.api.list(Node);
      check(items.filter(isReady).length === 3, 'not all nodes are Ready');
      return cost;
    };
  },

  /** Through the recorder, with their origins. Of 100 Deployments, 10 have an image that does not exist. */
  async problems(pods: number): Promise<Run> {
    const [deployments, broken] = [100, 10];
    const replicas = Math.ceil(pods / deployments);
    const cluster = await startCluster({ nodes: replicas, recorder: true });
    for (let index = 0; index < deployments; index++) {
      const container = index < broken ? { image: `does-not-exist:${index}` } : {};
      await cluster.api.create(Deployment, exampleDeployment(`web-${index}`, replicas, container));
    }
    await cluster.waitForAll(
      Deployment,
      (all) => all.filter(({ status }) => status.readyReplicas === replicas).length === deployments - broken,
    );
    await cluster.time.advance('20s');
    const history = await cluster.recording();
    return async () => {
      // No run may find what an earlier one has left in the recorder's caches.
      await cluster.stop('recorder-1');
      await cluster.start('recorder-1');
      await history.span();
      return costOf(async () => {
        const problems = await (await diagnoseCluster({ history })).problems();
        check(problems.length === broken, `found ${problems.length} problems instead of ${broken}`);
      });
    };
  },
};

export type TestClusterWorkload = keyof typeof workloads;

/** A build that rejects the option fires every timer, which is what its users wait for. */
async function startSkippingIdle(nodes: number): Promise<TestCluster> {
  const options = { nodes, skipIdle: true };
  try {
    return await startCluster(options);
  } catch (error) {
    if (!(error instanceof TypeError && error.message.includes('has no option'))) throw error;
    process.stderr.write(`  ${checkout} has no skipIdle, and runs without it\n`);
    return startCluster({ nodes });
  }
}

async function rollOut(cluster: TestCluster, draft: ReturnType<typeof exampleDeployment>): Promise<void> {
  const { metadata, spec } = await cluster.api.create(Deployment, draft);
  await cluster.waitFor(Deployment, inDefault(metadata.name), (now) => now?.status.readyReplicas === spec.replicas);
  await cluster.settle();
}

function inDefault(name: string) {
  return { namespace: 'default', name };
}

function isReady({ status }: { status: { conditions?: readonly { type?: string; status?: string }[] } }): boolean {
  return status.conditions?.some((condition) => condition.type === 'Ready' && condition.status === 'True') ?? false;
}

function check(holds: boolean, otherwise: string): void {
  if (!holds) throw new Error(otherwise);
}

let run: Run | undefined;
process.on('message', async () => {
  if (run) process.send?.(await run());
  else {
    run = await workloads[workload as TestClusterWorkload](Number(size));
    process.send?.('ready');
  }
});
process.on('disconnect', () => process.exit(1));
