import { onPath } from '../../setup/on-path.mjs';
import { addKwokNodes, kwokFlags } from './kwok.ts';
import { UpstreamControlPlane } from './upstream-control-plane.ts';

const programs = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler'] as const;

/** The binaries of upstream's control plane, and of `others`, that are not on PATH. */
export function missingPrograms(others: readonly string[] = ['kwok']): string[] {
  return [...programs, ...others].filter((program) => !onPath(program));
}

/** Upstream's control plane on etcd, and kwok's simulated nodes. Resolves when all nodes are Ready. */
export async function startUpstreamCluster(folder: string, nodes: number): Promise<UpstreamControlPlane> {
  const cluster = await UpstreamControlPlane.start(folder);
  try {
    await cluster.startControllers();
    cluster.run('kwok', kwokFlags(cluster.files.kubeconfig));
    await addKwokNodes(cluster.access, nodes);
    return cluster;
  } catch (error) {
    await cluster[Symbol.asyncDispose]();
    throw error;
  }
}
