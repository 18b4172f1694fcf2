import { Pod } from '@orrery/api/objects';
import type { TestCluster } from '@orrery/testing';
import { eventually } from './eventually.ts';
import { ResourceRequests } from './resource-requests.ts';
import { type ReadObject, TestNamespace } from './test-namespace.ts';

export const workloadImage = 'example.com/shop:1';
export const otherImage = 'example.com/shop:2';

/** Pods of one namespace, and all that makes them. */
export class WorkloadRequests {
  readonly pods: ResourceRequests;
  readonly deployments: ResourceRequests;
  readonly replicaSets: ResourceRequests;
  readonly controllers: ResourceRequests;
  readonly statefulSets: ResourceRequests;
  readonly daemonSets: ResourceRequests;
  readonly revisions: ResourceRequests;
  readonly jobs: ResourceRequests;
  readonly cronJobs: ResourceRequests;
  private readonly configMaps: ResourceRequests;

  private constructor(
    private readonly cluster: TestCluster,
    readonly namespace: TestNamespace,
  ) {
    const requests = (path: string) => new ResourceRequests(cluster, namespace.path(path));
    this.pods = requests('pods');
    this.deployments = requests('apps/v1/deployments');
    this.replicaSets = requests('apps/v1/replicasets');
    this.controllers = requests('replicationcontrollers');
    this.statefulSets = requests('apps/v1/statefulsets');
    this.daemonSets = requests('apps/v1/daemonsets');
    this.revisions = requests('apps/v1/controllerrevisions');
    this.jobs = requests('batch/v1/jobs');
    this.cronJobs = requests('batch/v1/cronjobs');
    this.configMaps = requests('configmaps');
  }

  /** In a new namespace. */
  static async in(cluster: TestCluster, namespace: string): Promise<WorkloadRequests> {
    return new WorkloadRequests(cluster, await TestNamespace.create(cluster, namespace));
  }

  /** Waits until exactly so many pods with the labels run and are ready; answers them. */
  async readyPods(labels: Readonly<Record<string, string>>, count: number): Promise<ReadObject[]> {
    const isMeant = ({ metadata }: Pod) =>
      metadata.namespace === this.namespace.name &&
      Object.entries(labels).every(([key, value]) => metadata.labels?.[key] === value);
    const all = await this.cluster.waitForAll(Pod, (pods) => {
      const ours = pods.filter(isMeant);
      return ours.length === count && ours.every(isReady);
    });
    return all.filter(isMeant);
  }

  /** Says which files pods with `marks` find in /marks; those that run already see it a minute later at most. */
  async mark(...files: readonly string[]): Promise<void> {
    const data = Object.fromEntries(files.map((file) => [file, '']));
    await this.configMaps.apply('marks', { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'marks' }, data });
  }

  /** Waits until the object is so. */
  async until(requests: ResourceRequests, name: string, condition: (object: ReadObject) => boolean): Promise<void> {
    await eventually(this.cluster, async () => condition(await requests.get(name)));
  }
}

function isReady({ metadata, status }: Pod): boolean {
  const ready = status.conditions?.find(({ type }) => type === 'Ready');
  return metadata.deletionTimestamp === undefined && status.phase === 'Running' && ready?.status === 'True';
}

/**
 * Volume and mount that bring the files of `WorkloadRequests.mark` into a container. Simulated containers cannot write files,
 * so the test changes their behaviour from outside.
 */
export const marks = {
  volumes: [{ name: 'marks', configMap: { name: 'marks', optional: true } }],
  volumeMounts: [{ name: 'marks', mountPath: '/marks' }],
};

/** A pod template of one container `name`. */
export function podTemplate(name: string, labels: object, image = workloadImage) {
  return { metadata: { labels }, spec: { terminationGracePeriodSeconds: 0, containers: [{ name, image }] } };
}

/** A deployment or a replica set. */
export function workload(name: string, replicas: number, labels: object, more: object = {}) {
  return {
    metadata: { name, labels },
    spec: { replicas, selector: { matchLabels: labels }, template: podTemplate(name, labels), ...more },
  };
}

export function replicationController(name: string, replicas: number, labels: object) {
  return { metadata: { name, labels }, spec: { replicas, selector: labels, template: podTemplate(name, labels) } };
}
