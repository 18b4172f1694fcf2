import { join } from 'node:path';
import { OrreryCluster } from '../cluster/orrery-cluster.ts';
import { processTree } from '../cluster/process-tree.ts';
import { addKwokNodes, kwokFlags } from '../upstream/kwok.ts';
import { startUpstreamCluster } from '../upstream/upstream-cluster.ts';
import { startBinary } from '../upstream/upstream-control-plane.ts';
import type { Plane } from './measure-rollout.ts';

/** What has no counterpart among upstream's four binaries. */
const omitted = [
  ...['container-runtime', 'pod-network', 'kubelet', 'kube-proxy', 'volume-provisioner', 'log-collector'],
  ...['dns', 'ingress-controller', 'metrics-server', 'recorder', 'dashboard'],
];
const options = [
  ...['--processes', '--containers', 'simulated', '--kubernetes-version', '1.34'],
  ...['--cloud-provider', 'none', '--without', omitted.join(',')],
];

/** Our control plane with a process for each service, on NATS. */
export async function startOurPlane(folder: string, nodes: number, build?: string): Promise<Plane> {
  await using starting = new AsyncDisposableStack();
  const cluster = starting.use(await OrreryCluster.up(folder, options, build));
  const kwok = starting.use(startBinary('kwok', kwokFlags(join(folder, 'kubeconfig'))));
  await addKwokNodes(cluster.access, nodes);
  const services = {
    'API server': [cluster.processId('apiserver-1')],
    storage: [cluster.processId('storage-1')],
    broker: [cluster.processId('nats')],
    'controller manager': [cluster.processId('controller-manager-1')],
    scheduler: [cluster.processId('scheduler-1')],
  };
  const named = Object.values(services).flat();
  const launcher = processTree(cluster.launcherProcessId).filter((processId) => !named.includes(processId));
  const running = starting.move();
  return {
    access: cluster.access,
    processIds: { ...services, launcher, 'kwok nodes': [kwok.child.pid as number] },
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  };
}

export async function startUpstreamPlane(folder: string, nodes: number): Promise<Plane> {
  const cluster = await startUpstreamCluster(folder, nodes);
  const of = (binary: string) => [cluster.processes[binary] as number];
  return {
    access: cluster.access,
    processIds: {
      'API server': of('kube-apiserver'),
      storage: of('etcd'),
      broker: [],
      'controller manager': of('kube-controller-manager'),
      scheduler: of('kube-scheduler'),
      launcher: [],
      'kwok nodes': of('kwok'),
    },
    [Symbol.asyncDispose]: () => cluster[Symbol.asyncDispose](),
  };
}
