import {
  EndpointSlice,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  PodDisruptionBudget,
  Service,
} from '@orrery/api/objects';
import { isTerminating } from '@orrery/client';
import { isPodActive, isPodReady, isPodTerminal } from '@orrery/controller';
import { nameOf, type StoredObjects } from '../cluster-model/stored-objects.ts';
import { workloadNamespace as namespace } from '../cluster-model/topology.ts';
import type { Sandbox } from '../cluster-world/node-runtimes.ts';
import { isUsable } from '../cluster-world/start-world.ts';
import { covers, isHealthy } from './disruption-budget.ts';
import { isTracked } from './job-counts.ts';
import { fits } from './node-capacity.ts';
import { differs, isScheduled, workloadProblems } from './workload-convergence.ts';

/** What has to hold once all faults are over, by name. Each yields what is still wrong. Causes come before their effects. */
export function convergenceChecks(
  objects: StoredObjects,
  nodes: readonly string[],
  sandboxes: readonly Sandbox[],
): Record<string, Iterable<string>> {
  return {
    'nodes recover': nodeProblems(objects, nodes),
    'deletions finish': leftovers(objects),
    'pods are scheduled': schedulablePods(objects),
    'nodes run their pods': runtimeProblems(objects, sandboxes),
    'workloads converge': workloadProblems(objects),
    'endpoints converge': endpointProblems(objects),
    'budgets converge': budgetProblems(objects),
  };
}

function* nodeProblems(objects: StoredObjects, nodes: readonly string[]): Generator<string> {
  for (const name of nodes) {
    const node = objects.get(Node, { name });
    if (node === undefined) yield `Node ${name} is not registered`;
    else if (!isUsable(node))
      yield `Node ${name} is not Ready, or has taints: ${JSON.stringify(node.spec.taints ?? [])}`;
  }
}

function* leftovers(objects: StoredObjects): Generator<string> {
  const pods = objects.list(Pod);
  const inUse = new Set<unknown>(pods.filter(isScheduled).flatMap((pod) => claimsOf(objects, pod)));
  for (const object of objects.byUid.values()) {
    if (inUse.has(object) && isTerminating(object)) continue;
    const { finalizers = [], ownerReferences = [] } = object.metadata;
    if (isTerminating(object)) yield `${nameOf(object)} is still terminating, with the finalizers [${finalizers}]`;
    const gone = ownerReferences.find(({ uid }) => !objects.byUid.has(uid));
    if (gone) yield `${nameOf(object)} outlives its owner ${gone.kind} ${gone.name}`;
  }
  for (const pod of pods.filter(isPodTerminal).filter(isTracked)) yield `${nameOf(pod)} keeps its Job's finalizer`;
  for (const volume of objects.list(PersistentVolume)) {
    const { claimRef, persistentVolumeReclaimPolicy: policy } = volume.spec;
    if (policy === 'Delete' && claimRef?.uid && !objects.byUid.has(claimRef.uid))
      yield `${nameOf(volume)} outlives its PVC`;
  }
}

function* schedulablePods(objects: StoredObjects): Generator<string> {
  for (const pod of objects.list(Pod, namespace).filter((one) => isPodActive(one) && !isScheduled(one))) {
    const pinned = requiredNode(objects, pod);
    const node = objects
      .list(Node)
      .find((one) => (pinned ?? one.metadata.name) === one.metadata.name && fits(objects, pod, one));
    if (node) yield `${nameOf(pod)} fits ${nameOf(node)}, and is pending: ${pod.status.conditions?.[0]?.message}`;
  }
}

/** A DaemonSet's pod is for one node, and a local volume is on one. */
function requiredNode(objects: StoredObjects, pod: Pod): string | undefined {
  const required = pod.spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  const ofVolume = claimsOf(objects, pod)[0]?.metadata.annotations?.['volume.kubernetes.io/selected-node'];
  return required?.nodeSelectorTerms[0]?.matchFields?.[0]?.values?.[0] ?? ofVolume;
}

function claimsOf(objects: StoredObjects, { metadata, spec }: Pod): PersistentVolumeClaim[] {
  const names = (spec.volumes ?? []).flatMap(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName ?? []);
  return names.flatMap((name) => objects.get(PersistentVolumeClaim, { namespace: metadata.namespace, name }) ?? []);
}

function* runtimeProblems(objects: StoredObjects, sandboxes: readonly Sandbox[]): Generator<string> {
  for (const { uid, pod: name, node } of sandboxes) {
    const pod = objects.byUid.get(uid) as Pod | undefined;
    if (pod === undefined || isPodTerminal(pod))
      yield `${node} still runs the ${pod ? 'terminated' : 'deleted'} Pod ${name}`;
  }
  for (const pod of objects.list(Pod, namespace).filter(isPodActive).filter(isScheduled)) {
    const sandbox = sandboxes.find(({ uid }) => uid === pod.metadata.uid);
    yield* differs(pod, 'running containers', sandbox?.running.length, pod.spec.containers.length);
    yield* differs(pod, 'podIP', pod.status.podIP, sandbox?.ip);
    if (!isPodReady(pod)) yield `${nameOf(pod)} runs, and is not Ready`;
  }
}

function* endpointProblems(objects: StoredObjects): Generator<string> {
  const pods = objects.list(Pod, namespace).filter(isHealthy);
  for (const service of objects.list(Service, namespace)) {
    const selected = pods.filter(({ metadata }) => metadata.labels?.app === service.spec.selector?.app);
    const endpoints = objects.ownedBy(EndpointSlice, service).flatMap((slice) => slice.endpoints ?? []);
    const ready = endpoints.filter(({ conditions }) => conditions?.ready).flatMap(({ addresses }) => addresses);
    yield* differs(
      service,
      'ready endpoints',
      `[${ready.sort()}]`,
      `[${selected.map(({ status }) => status.podIP).sort()}]`,
    );
  }
}

function* budgetProblems(objects: StoredObjects): Generator<string> {
  const pods = objects.list(Pod).filter(isHealthy);
  for (const budget of objects.list(PodDisruptionBudget, namespace))
    yield* differs(
      budget,
      'currentHealthy',
      budget.status.currentHealthy,
      pods.filter((pod) => covers(budget, pod)).length,
    );
}
