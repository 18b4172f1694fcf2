import { spawnSync } from 'node:child_process';
import { addKwokNodes, kwokFlags } from './kwok.ts';
import { UpstreamControlPlane } from './upstream-control-plane.ts';

const programs = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kwok'] as const;

/** The programs of upstream's control plane that are not on PATH. */
export function missingPrograms(): string[] {
  return programs.filter((program) => spawnSync(program, ['--version'], { stdio: 'ignore' }).error !== undefined);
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
