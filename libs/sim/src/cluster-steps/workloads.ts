import { DaemonSet, Deployment, Job, PodDisruptionBudget, Service, StatefulSet } from '@orrery/api/objects';
import type { Picker } from '../cluster-model/picker.ts';
import { workloadNamespace as namespace } from '../cluster-model/topology.ts';
import { highPriority } from '../cluster-world/start-world.ts';
import type { Actions, StepContext } from './step-context.ts';

/** Names come from a small set, so that objects are recreated under the name of a deleted one. */
export const workloads = {
  'create-deployment': createDeployment,
  'create-statefulset': createStatefulSet,
  'create-daemonset': createDaemonSet,
  'create-job': createJob,
} satisfies Actions;

async function createDeployment(context: StepContext): Promise<void> {
  const { api, pick, note } = context;
  const name = pick(['web', 'api']);
  const replicas = pick([2, 3, 4]);
  const rollingUpdate = pick([
    { maxSurge: 1, maxUnavailable: 0 },
    { maxSurge: 0, maxUnavailable: 1 },
    { maxSurge: '50%', maxUnavailable: '25%' },
    undefined,
  ]);
  const strategy = rollingUpdate ? { rollingUpdate } : { type: 'Recreate' as const };
  note(`create Deployment ${name}: ${replicas} replicas, ${JSON.stringify(rollingUpdate ?? 'Recreate')}`);
  const spec = {
    ...selected(name, pick),
    replicas,
    strategy,
    minReadySeconds: pick([0, 0, 2]),
    revisionHistoryLimit: pick([0, 10]),
  };
  await api.create(Deployment, { metadata: { namespace, name }, spec });
  await expose(context, name, replicas);
}

async function createStatefulSet(context: StepContext): Promise<void> {
  const { api, pick, note } = context;
  const name = pick(['db', 'queue']);
  const replicas = pick([2, 3]);
  const podManagementPolicy = pick(['OrderedReady', 'Parallel'] as const);
  const storage = pick([claims(pick), undefined]);
  const retention = JSON.stringify(storage?.persistentVolumeClaimRetentionPolicy ?? 'none');
  note(`create StatefulSet ${name}: ${replicas} replicas, ${podManagementPolicy}, PVCs ${retention}`);
  const spec = { ...selected(name, pick), replicas, serviceName: name, podManagementPolicy, ...storage };
  await api.create(StatefulSet, { metadata: { namespace, name }, spec });
  await expose(context, name, replicas);
}

async function createDaemonSet({ api, pick, note }: StepContext): Promise<void> {
  const name = pick(['agent', 'exporter']);
  const maxSurge = pick([0, 1]);
  note(`create DaemonSet ${name}: maxSurge ${maxSurge}`);
  const updateStrategy = { rollingUpdate: { maxSurge, maxUnavailable: 1 - maxSurge } };
  await api.create(DaemonSet, { metadata: { namespace, name }, spec: { ...selected(name, pick), updateStrategy } });
}

async function createJob({ api, pick, note }: StepContext): Promise<void> {
  const name = pick(['backup', 'report', 'import']);
  const spec = {
    completions: pick([1, 3, 5]),
    parallelism: pick([1, 2, 3]),
    backoffLimit: pick([1, 2]),
    completionMode: pick(['NonIndexed', 'NonIndexed', 'Indexed'] as const),
  };
  const behaviour = { 'exit-code': pick(['0', '0', '0', '1']), 'exit-after': pick(['100ms', '2s', '5s']) };
  note(`create Job ${name}: ${JSON.stringify({ ...spec, ...behaviour })}`);
  const pod = podTemplate(name, pick, behaviour);
  const template = { ...pod, spec: { ...pod.spec, restartPolicy: 'Never' as const } };
  await api.create(Job, { metadata: { namespace, name }, spec: { ...spec, template } });
}

/** Some workloads get a Service, and most a disruption budget. */
async function expose({ api, pick }: StepContext, name: string, replicas: number): Promise<void> {
  const selector = { app: name };
  const spec = { selector, type: pick(['ClusterIP', 'NodePort'] as const), ports: [{ port: 80 }] };
  if (pick([true, false])) await api.create(Service, { metadata: { namespace, name }, spec });
  if (pick([true, false, false])) return;
  const budget = { selector: { matchLabels: selector }, minAvailable: replicas - 1 };
  await api.create(PodDisruptionBudget, { metadata: { namespace, name }, spec: budget });
}

function claims(pick: Picker) {
  const policies = ['Retain', 'Delete'] as const;
  const spec = { accessModes: ['ReadWriteOnce' as const], resources: { requests: { storage: '1Gi' } } };
  return {
    volumeClaimTemplates: [{ metadata: { name: 'data' }, spec }],
    persistentVolumeClaimRetentionPolicy: { whenDeleted: pick(policies), whenScaled: pick(policies) },
  };
}

function selected(app: string, pick: Picker) {
  const behaviour = { 'readiness-after': pick(['0s', '1s', '3s']), 'stop-after': pick(['0s', '2s', 'never']) };
  return { selector: { matchLabels: { app } }, template: podTemplate(app, pick, behaviour) };
}

/** A node has 8 CPUs, so some workloads fill the cluster. Short tolerations let evictions happen within a fault. */
function podTemplate(app: string, pick: Picker, behaviour: Readonly<Record<string, string>>) {
  const annotations = Object.entries(behaviour).map(
    ([key, value]) => [`simulation.orrery.dev/main.${key}`, value] as const,
  );
  const tolerations = ['not-ready', 'unreachable'].map((taint) => ({
    key: `node.kubernetes.io/${taint}`,
    operator: 'Exists' as const,
    effect: 'NoExecute' as const,
    tolerationSeconds: 5,
  }));
  return {
    metadata: { labels: { app }, annotations: Object.fromEntries(annotations) },
    spec: {
      containers: [
        { name: 'main', image: 'app:1', resources: { requests: { cpu: pick(['100m', '1', '1', '3', '3', '5']) } } },
      ],
      priorityClassName: pick([undefined, undefined, highPriority]),
      terminationGracePeriodSeconds: 4,
      automountServiceAccountToken: false,
      tolerations,
    },
  };
}
