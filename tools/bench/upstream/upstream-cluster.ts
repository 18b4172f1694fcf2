import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { Node } from '@orrery/api/objects';
import { HttpApiClient } from '@orrery/client';
import { SystemTimers } from '@orrery/runtime';
import { UpstreamControlPlane, until } from './upstream-control-plane.ts';

const programs = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'kwok'] as const;

/** The programs of upstream's control plane that are not on PATH. */
export function missingPrograms(): string[] {
  return programs.filter((program) => spawnSync(program, ['--version'], { stdio: 'ignore' }).error !== undefined);
}

/** Upstream's control plane on etcd, and kwok's simulated nodes. Resolves when all nodes are Ready. */
export async function startUpstreamCluster(folder: string, nodes: number): Promise<UpstreamControlPlane> {
  const cluster = await UpstreamControlPlane.start(folder);
  const api = new HttpApiClient(cluster.access, new SystemTimers());
  try {
    await cluster.startControllers();
    cluster.run('kwok', {
      kubeconfig: cluster.files.kubeconfig,
      'manage-all-nodes': 'true',
      'node-lease-duration-seconds': '40',
      config: join(import.meta.dirname, 'kwok-stages.yaml'),
    });
    for (let index = 0; index < nodes; index++) await api.create(Node, simulatedNode(`node-${index + 1}`));
    await until(async () => (await api.list(Node, {})).items.every(isReady));
    return cluster;
  } catch (error) {
    await cluster[Symbol.asyncDispose]();
    throw error;
  } finally {
    api.close();
  }
}

function simulatedNode(name: string) {
  const capacity = { cpu: '32', memory: '256Gi', pods: '110' };
  const labels = { 'kubernetes.io/hostname': name, 'kubernetes.io/os': 'linux' };
  return {
    metadata: { name, labels, annotations: { 'kwok.x-k8s.io/node': 'fake' } },
    spec: {},
    status: { capacity, allocatable: capacity },
  };
}

function isReady({ status }: Node): boolean {
  return status?.conditions?.some((condition) => condition.type === 'Ready' && condition.status === 'True') ?? false;
}
