import {
  ConfigMap,
  type Container,
  type Draft,
  Event,
  Node,
  Pod,
  type PodSpec,
  ServiceAccount,
} from '@orrery/api/objects';
import type { TestCluster, TestClusterOptions } from '@orrery/testing';
import { startQuietCluster } from '../support/quiet-cluster.ts';

/** A cluster whose node can run pods at once: it has addresses for them, and the namespace has what pods mount. */
export async function startNode(options: TestClusterOptions = {}): Promise<TestCluster> {
  const cluster = await startQuietCluster(options);
  const namespace = 'default';
  await cluster.waitFor(Node, { namespace: '', name: 'node-1' }, (node) => node?.spec.podCIDR !== undefined);
  await cluster.waitFor(ServiceAccount, { namespace, name: 'default' }, (account) => account !== undefined);
  await cluster.waitFor(ConfigMap, { namespace, name: 'kube-root-ca.crt' }, (configMap) => configMap !== undefined);
  return cluster;
}

/** Pods of the default namespace that are bound to `node-1` from the beginning. */
export class NodePods {
  constructor(private readonly cluster: TestCluster) {}

  /** A pod of one container `web` unless the spec says otherwise. */
  create(
    name: string,
    web: Partial<Container> = {},
    spec: Partial<PodSpec> = {},
    annotations: Record<string, string> = {},
  ): Promise<Pod> {
    const draft: Draft<Pod> = {
      metadata: { name, namespace: 'default', annotations },
      spec: { nodeName: 'node-1', containers: [{ name: 'web', image: 'hello:1', ...web }], ...spec },
    };
    return this.cluster.settle(this.cluster.api.create(Pod, draft));
  }

  get(name: string): Promise<Pod | undefined> {
    return this.cluster.settle(this.cluster.api.get(Pod, { namespace: 'default', name }));
  }

  async existing(name: string): Promise<Pod> {
    const pod = await this.get(name);
    if (!pod) throw new Error(`there is no pod ${name}`);
    return pod;
  }

  /** The pod's status after that time. */
  async statusAfter(time: string, name: string): Promise<Pod['status']> {
    await this.cluster.time.advance(time);
    return (await this.existing(name)).status;
  }

  /** Without a grace period. */
  async deleteAll(): Promise<void> {
    const { api, time } = this.cluster;
    for (const { metadata } of (await this.cluster.settle(api.list(Pod))).items) {
      await this.cluster.settle(
        api.delete(Pod, { namespace: 'default', name: metadata.name }, { gracePeriodSeconds: 0 }),
      );
    }
    await time.advance('1s');
  }

  async restartKubelet(): Promise<void> {
    await this.cluster.crash('kubelet-node-1');
    await this.cluster.start('kubelet-node-1');
  }

  /** `<type> <reason> <message>` of the events of one pod. */
  async events(name: string): Promise<string[]> {
    const { items } = await this.cluster.settle(this.cluster.api.list(Event));
    return items
      .filter(({ involvedObject }) => involvedObject.name === name)
      .map(({ type, reason, message }) => `${type} ${reason} ${message}`);
  }
}

export const nodeKey = { namespace: '', name: 'node-1' };

/** Annotations that script simulated containers, from keys such as `web.exit-after`. */
export function script(keys: Record<string, string | number>): Record<string, string> {
  return Object.fromEntries(Object.entries(keys).map(([key, value]) => [`simulation.orrery.dev/${key}`, `${value}`]));
}

export function conditionOf<T extends { type: string }>(
  status: { conditions?: T[] } | undefined,
  type: string,
): T | undefined {
  return status?.conditions?.find((condition) => condition.type === type);
}
