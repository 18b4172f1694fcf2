import {
  type ApiObject,
  ConfigMap,
  DaemonSet,
  Deployment,
  Job,
  keyOf,
  Node,
  Pod,
  ReplicaSet,
  type ResourceType,
  Service,
  StatefulSet,
} from '@orrery/api/objects';
import { nameOf } from '../cluster-model/stored-objects.ts';
import { workloadNamespace as namespace } from '../cluster-model/topology.ts';
import type { Actions, StepContext } from './step-context.ts';

export const counterKey = { namespace, name: 'counter' };

export const userActions = {
  scale: (context) => patchSpec(context, [Deployment, StatefulSet], { replicas: context.pick([0, 1, 2, 3, 4, 5]) }),
  'roll-out': rollOut,
  'pause-rollout': (context) => patchSpec(context, [Deployment], { paused: context.pick([true, false]) }),
  'suspend-job': (context) => patchSpec(context, [Job], { suspend: context.pick([true, false]) }),
  'delete-workload': deleteWorkload,
  'delete-pod': deletePod,
  'relabel-pod': relabelPod,
  'bypass-scheduler': bypassScheduler,
  'evict-pods': evictPods,
  'drain-node': drainNode,
  'claim-address': claimAddress,
  'increment-counter': incrementCounter,
} satisfies Actions;

type Types = readonly ResourceType<ApiObject>[];

function pickObject({ objects, pick }: StepContext, types: Types) {
  return pick(types.flatMap((type) => objects.list(type, namespace).map((object) => ({ type, object }))));
}

async function patchSpec(context: StepContext, types: Types, spec: object, text = JSON.stringify(spec)): Promise<void> {
  const { type, object } = pickObject(context, types);
  context.note(`patch ${nameOf(object)}: ${text}`);
  await context.api.patch(type, keyOf(object), { type: 'strategic', body: { spec } });
}

/** With few images, some rollouts are rollbacks. */
function rollOut(context: StepContext): Promise<void> {
  const image = `app:${context.pick([1, 2, 3, 4])}`;
  const template = { spec: { containers: [{ name: 'main', image }] } };
  return patchSpec(context, [Deployment, StatefulSet, DaemonSet], { template }, `image ${image}`);
}

async function deleteWorkload(context: StepContext): Promise<void> {
  const { type, object } = pickObject(context, [Deployment, ReplicaSet, StatefulSet, DaemonSet, Job, Service]);
  const propagationPolicy = context.pick(['Background', 'Foreground', 'Orphan'] as const);
  context.note(`delete ${nameOf(object)}: ${propagationPolicy}`);
  await context.api.delete(type, keyOf(object), { propagationPolicy });
}

async function deletePod({ api, objects, pick, note, world }: StepContext): Promise<void> {
  const pod = pick(objects.list(Pod));
  const { uid } = pod.metadata;
  const isForced = pick([true, false, false]);
  note(`${isForced ? 'force-delete' : 'delete'} ${nameOf(pod)}`);
  if (isForced) world.disturbances.forceDeleted.add(uid);
  await api.delete(Pod, keyOf(pod), { preconditions: { uid }, ...(isForced && { gracePeriodSeconds: 0 }) });
}

/** Takes a pod out of its ReplicaSet and Service, as for debugging. */
async function relabelPod({ api, objects, pick, note }: StepContext): Promise<void> {
  const pod = pick(objects.list(Pod, namespace).filter(({ metadata }) => metadata.labels?.['pod-template-hash']));
  note(`relabel ${nameOf(pod)}`);
  await api.patch(Pod, keyOf(pod), { type: 'merge', body: { metadata: { labels: { app: 'quarantined' } } } });
}

/** Short-lived pods that name their node. They do not both fit, so the kubelet has to reject one. */
async function bypassScheduler({ api, pick, note, seed, world }: StepContext): Promise<void> {
  const nodeName = pick(world.nodes);
  const containers = [{ name: 'main', image: 'app:1', command: ['sleep', '3'], resources: { requests: { cpu: '5' } } }];
  const spec = { nodeName, containers, restartPolicy: 'Never' };
  note(`create two pods with 5 CPUs on ${nodeName}`);
  for (const id of ['a', 'b'])
    await api.create(Pod, { metadata: { namespace, name: `${id}-${seed}`, labels: { app: 'pinned' } }, spec });
}

async function evictPods(context: StepContext): Promise<void> {
  const pods = context.objects.list(Pod, namespace);
  const app = context.pick(pods).metadata.labels?.app;
  context.note(`evict all pods of ${app}`);
  await evict(
    context,
    pods.filter(({ metadata }) => metadata.labels?.app === app),
  );
}

async function drainNode(context: StepContext): Promise<void> {
  const { api, objects, pick, note, world } = context;
  const name = pick(world.nodes);
  const cordon = (unschedulable: boolean) =>
    api.patch(Node, { namespace: '', name }, { type: 'merge', body: { spec: { unschedulable } } });
  note(`drain ${name}`);
  await cordon(true);
  await evict(
    context,
    objects.list(Pod).filter(({ spec }) => spec.nodeName === name),
  );
  await world.time.sleep(pick([1_000, 8_000]));
  note(`uncordon ${name}`);
  await cordon(false);
}

/** At once, or one by one. Disruption budgets are expected to deny some. */
async function evict({ api, pick, world }: StepContext, pods: readonly Pod[]): Promise<void> {
  const interval = pick([0, 300]);
  const evictions = pods.map(async (pod, index) => {
    await world.time.sleep(index * interval);
    const deleteOptions = { preconditions: { uid: pod.metadata.uid } };
    const body = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: keyOf(pod), deleteOptions };
    await api.createSubresource(Pod, keyOf(pod), 'eviction', body);
  });
  await Promise.allSettled(evictions);
}

/** At most one of the two may get it. */
async function claimAddress({ api, pick, note, seed }: StepContext): Promise<void> {
  const spec = pick<Service['spec']>([
    { clusterIP: '10.96.0.77', ports: [{ port: 80 }] },
    { type: 'NodePort', ports: [{ port: 80, nodePort: 30_077 }] },
  ]);
  note(`create two Services with ${JSON.stringify(spec)}`);
  await Promise.all(
    ['a', 'b'].map((id) => api.create(Service, { metadata: { namespace, name: `${id}-${seed}` }, spec })),
  );
}

/** Concurrent read-modify-write cycles, which rely on resourceVersion conflicts. */
async function incrementCounter({ api, note, seed }: StepContext): Promise<void> {
  note('increment a counter from three clients');
  const counter =
    (await api.get(ConfigMap, counterKey)) ??
    (await api.create(ConfigMap, { metadata: counterKey, data: { count: '0' } }));
  const count = String(Number(counter.data?.count) + 1);
  await Promise.all(
    [1, 2, 3].map((client) => api.update(ConfigMap, { ...counter, data: { count, by: `${seed}/${client}` } })),
  );
}
