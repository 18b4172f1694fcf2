import { join } from 'node:path';
import { Node } from '@orrery/api/objects';
import { type ClusterAccess, HttpApiClient } from '@orrery/client';
import { SystemTimers } from '@orrery/runtime';
import { type Flags, until } from './upstream-control-plane.ts';

/** The flags of a kwok that manages every node of a cluster. */
export function kwokFlags(kubeconfig: string): Flags {
  return {
    kubeconfig,
    'manage-all-nodes': 'true',
    'node-lease-duration-seconds': '40',
    config: join(import.meta.dirname, 'kwok-stages.yaml'),
  };
}

/** Creates Nodes, and resolves when a running kwok has made them Ready. */
export async function addKwokNodes(access: ClusterAccess, count: number): Promise<void> {
  const api = new HttpApiClient(access, new SystemTimers());
  try {
    for (let index = 0; index < count; index++) await api.create(Node, kwokNode(`kwok-${index + 1}`));
    await until(async () => (await api.list(Node, {})).items.filter(isReady).length >= count);
  } finally {
    api.close();
  }
}

function kwokNode(name: string) {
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
