import {
  CertificateSigningRequest,
  ClusterRole,
  ConfigMap,
  CronJob,
  DaemonSet,
  Deployment,
  type Draft,
  EndpointSlice,
  Endpoints,
  HorizontalPodAutoscaler,
  Job,
  Namespace,
  Node,
  Pod,
  PodDisruptionBudget,
  ReplicaSet,
  ReplicationController,
  ResourceQuota,
  Secret,
  Service,
  ServiceAccount,
  ServiceCIDR,
  StatefulSet,
  ValidatingAdmissionPolicy,
} from '@orrery/api';
import type { ApiClient } from '@orrery/client';
import type { TestClusterOptions } from '@orrery/testing';
import { nodeRequest } from '../support/certificate-requests.fixture.ts';
import { deployment } from '../support/deployment.fixture.ts';
import { type ControllerScenario, key, labels, runningPod, spec } from './controller-scenario.ts';
import { optionalScenarios } from './optional-scenarios.ts';
import { volumeScenarios } from './volume-scenarios.ts';

export type { ControllerScenario };

const shop = { namespace: '', name: 'shop' };
const template = { metadata: { labels }, spec };
const moonRule = { apiGroups: ['example.com'], resources: ['moons'], verbs: ['get'] };
const wholeCluster: TestClusterOptions = { services: undefined };

const clientSigner = 'kubernetes.io/kube-apiserver-client';

/** The node `two` asks for a certificate to be a client of the API server. */
function newCertificateRequest(api: ApiClient, signerName: string): Promise<CertificateSigningRequest> {
  const request = Buffer.from(nodeRequest).toString('base64');
  const usages = ['client auth', 'digital signature'];
  return api.create(CertificateSigningRequest, {
    metadata: { name: shop.name },
    spec: { request, signerName, usages },
  });
}

/** Of a signer for which no controller decides. `lastUpdateTime`: default now. */
async function decide(api: ApiClient, type: 'Approved' | 'Denied', lastUpdateTime?: string): Promise<unknown> {
  const request = await newCertificateRequest(api, clientSigner);
  const conditions = [{ type, status: 'True', lastUpdateTime }];
  return api.updateSubresource(CertificateSigningRequest, { ...request, status: { conditions } }, 'approval');
}

const clusterInfo = { namespace: 'kube-public', name: 'cluster-info' };
const shopWindow = { namespace: 'default', name: 'window' };

/** A Secret that asks for a token of `account`. */
function serviceAccountToken(name: string, account: string): Draft<Secret> {
  const annotations = { 'kubernetes.io/service-account.name': account };
  return { metadata: { namespace: 'default', name, annotations }, type: 'kubernetes.io/service-account-token' };
}

function bootstrapToken(id: string, expiration: string): Draft<Secret> {
  const stringData = {
    'token-id': id,
    'token-secret': '0123456789abcdef',
    'usage-bootstrap-signing': 'true',
    expiration,
  };
  const metadata = { namespace: 'kube-system', name: `bootstrap-token-${id}` };
  return { metadata, type: 'bootstrap.kubernetes.io/token', stringData };
}

const newNamespace = (api: ApiClient) => api.create(Namespace, { metadata: { name: shop.name }, spec: {} });

/** One for each controller, by its name. */
export const scenarios: Readonly<Record<string, ControllerScenario>> = {
  ...volumeScenarios,
  ...optionalScenarios,
  'deployment-controller': {
    cluster: wholeCluster,
    given: (api) => api.create(Deployment, deployment('hello', 3)),
    outcome: async (api) => [
      (await api.get(Deployment, key))?.status,
      { replicas: 3, updatedReplicas: 3, availableReplicas: 3 },
    ],
  },
  'replicaset-controller': {
    given: (api) =>
      api.create(ReplicaSet, { metadata: key, spec: { replicas: 3, selector: { matchLabels: labels }, template } }),
    outcome: async (api) => [
      [(await api.list(Pod)).items.length, (await api.get(ReplicaSet, key))?.status],
      [3, { replicas: 3 }],
    ],
  },
  'replicationcontroller-controller': {
    given: (api) =>
      api.create(ReplicationController, { metadata: key, spec: { replicas: 2, selector: labels, template } }),
    outcome: async (api) => [
      [(await api.list(Pod)).items.length, (await api.get(ReplicationController, key))?.status],
      [2, { replicas: 2 }],
    ],
  },
  'statefulset-controller': {
    cluster: wholeCluster,
    lifetime: '2s',
    given: (api) =>
      api.create(StatefulSet, {
        metadata: key,
        spec: { replicas: 3, serviceName: 'hello', selector: { matchLabels: labels }, template },
      }),
    outcome: async (api) => [
      [
        (await api.list(Pod)).items.map(({ metadata }) => metadata.name).sort(),
        (await api.get(StatefulSet, key))?.status,
      ],
      [['hello-0', 'hello-1', 'hello-2'], { replicas: 3, availableReplicas: 3, updatedReplicas: 3 }],
    ],
  },
  'daemonset-controller': {
    cluster: { ...wholeCluster, nodes: 3 },
    lifetime: '2s',
    given: (api) => api.create(DaemonSet, { metadata: key, spec: { selector: { matchLabels: labels }, template } }),
    outcome: async (api) => [
      [(await api.list(Pod)).items.map(({ spec }) => spec.nodeName).sort(), (await api.get(DaemonSet, key))?.status],
      [['node-1', 'node-2', 'node-3'], { desiredNumberScheduled: 3, numberAvailable: 3, updatedNumberScheduled: 3 }],
    ],
  },
  'job-controller': {
    cluster: wholeCluster,
    lifetime: '15s',
    given: (api) =>
      api.create(Job, {
        metadata: key,
        spec: {
          completions: 3,
          parallelism: 2,
          template: {
            metadata: { annotations: { 'simulation.orrery.dev/web.exit-after': '1s' } },
            spec: { ...spec, restartPolicy: 'Never' },
          },
        },
      }),
    outcome: async (api) => {
      const pods = await api.list(Pod);
      const held = pods.items.filter(({ metadata }) => metadata.finalizers !== undefined);
      const { succeeded, failed, conditions, uncountedTerminatedPods } = (await api.get(Job, key))?.status ?? {};
      const types = conditions?.map(({ type }) => type);
      return [
        [pods.items.length, held.length, succeeded, failed, types, uncountedTerminatedPods],
        [3, 0, 3, undefined, ['SuccessCriteriaMet', 'Complete'], {}],
      ];
    },
  },
  'cronjob-controller': {
    cluster: wholeCluster,
    lifetime: '61s',
    given: (api) => {
      const metadata = { annotations: { 'simulation.orrery.dev/web.exit-after': '10h' } };
      const jobTemplate = { spec: { template: { metadata, spec: { ...spec, restartPolicy: 'Never' } } } };
      const limits = { concurrencyPolicy: 'Forbid', successfulJobsHistoryLimit: 1 };
      return api.create(CronJob, { metadata: key, spec: { schedule: '1 0 * * *', ...limits, jobTemplate } });
    },
    outcome: async (api) => {
      const jobs = (await api.list(Job)).items;
      const active = (await api.get(CronJob, key))?.status.active?.map(({ uid }) => uid);
      return [
        [jobs.length, active],
        [1, jobs.map(({ metadata }) => metadata.uid)],
      ];
    },
  },
  'ttl-after-finished-controller': {
    cluster: wholeCluster,
    lifetime: '15s',
    given: async (api) => {
      const job = await api.create(Job, {
        metadata: key,
        spec: { suspend: true, ttlSecondsAfterFinished: 10, template: { spec: { ...spec, restartPolicy: 'Never' } } },
      });
      const conditions = ['FailureTarget', 'Failed'].map((type) => ({
        type,
        status: 'True',
        lastTransitionTime: job.metadata.creationTimestamp,
      }));
      const body = { status: { startTime: job.metadata.creationTimestamp, conditions } };
      await api.patch(Job, key, { type: 'merge', body }, { subresource: 'status' });
    },
    outcome: async (api) => [await api.get(Job, key), undefined],
  },
  'certificatesigningrequest-signing-controller': {
    given: (api) => decide(api, 'Approved'),
    outcome: async (api) => {
      const { conditions, certificate = '' } = (await api.get(CertificateSigningRequest, shop))?.status ?? {};
      const [firstLine] = Buffer.from(certificate, 'base64').toString('utf8').split('\n');
      return [
        [conditions?.map(({ type }) => type), firstLine],
        [['Approved'], '-----BEGIN CERTIFICATE-----'],
      ];
    },
  },
  'certificatesigningrequest-approving-controller': {
    given: (api) => newCertificateRequest(api, `${clientSigner}-kubelet`),
    outcome: async (api) => [
      (await api.get(CertificateSigningRequest, shop))?.status.conditions,
      [{ type: 'Approved', status: 'True', reason: 'AutoApproved' }],
    ],
  },
  'certificatesigningrequest-cleaner-controller': {
    given: (api) => decide(api, 'Denied', '2025-12-31T23:00:00Z'),
    outcome: async (api) => [await api.get(CertificateSigningRequest, shop), undefined],
  },
  'horizontal-pod-autoscaler-controller': {
    given: async (api) => {
      await api.create(Deployment, deployment('hello', 1));
      const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'hello' };
      await api.create(HorizontalPodAutoscaler, {
        metadata: key,
        spec: { scaleTargetRef, minReplicas: 2, maxReplicas: 4 },
      });
    },
    outcome: async (api) => {
      const { status } = (await api.get(HorizontalPodAutoscaler, key)) ?? {};
      const reasons = status?.conditions?.map(({ reason }) => reason);
      return [
        [(await api.get(Deployment, key))?.spec.replicas, status?.currentReplicas, reasons],
        [2, 2, ['SucceededGetScale', 'FailedGetResourceMetric']],
      ];
    },
  },
  'disruption-controller': {
    given: async (api) => {
      await runningPod(api);
      await api.create(PodDisruptionBudget, {
        metadata: key,
        spec: { minAvailable: 0, selector: { matchLabels: labels } },
      });
    },
    outcome: async (api) => [
      (await api.get(PodDisruptionBudget, key))?.status,
      { expectedPods: 1, currentHealthy: 1, disruptionsAllowed: 1 },
    ],
  },
  'resourcequota-controller': {
    given: async (api) => {
      await runningPod(api);
      await api.create(ResourceQuota, {
        metadata: key,
        spec: { hard: { pods: '5', 'count/pods': '5', secrets: '5' } },
      });
    },
    outcome: async (api) => [
      (await api.get(ResourceQuota, key))?.status.used,
      { pods: '1', 'count/pods': '1', secrets: '0' },
    ],
  },
  'endpointslice-controller': {
    given: async (api) => {
      await runningPod(api);
      await api.create(Service, { metadata: key, spec: { selector: labels, ports: [{ port: 80 }] } });
    },
    outcome: async (api) => {
      const { items } = await api.list(EndpointSlice, { labelSelector: 'kubernetes.io/service-name=hello' });
      return [items.map(({ endpoints }) => endpoints?.map(({ addresses }) => addresses)), [[['10.244.0.9']]]];
    },
  },
  'endpoints-controller': {
    given: async (api) => {
      await runningPod(api);
      await api.create(Service, { metadata: key, spec: { selector: labels, ports: [{ port: 80 }] } });
    },
    outcome: async (api) => [
      (await api.get(Endpoints, key))?.subsets,
      [{ addresses: [{ ip: '10.244.0.9' }], ports: [{ port: 80 }] }],
    ],
  },
  'endpointslice-mirroring-controller': {
    given: async (api) => {
      await api.create(Service, { metadata: key, spec: { ports: [{ port: 80 }] } });
      const ports = [{ port: 80 }];
      await api.create(Endpoints, { metadata: key, subsets: [{ addresses: [{ ip: '10.1.2.3' }], ports }] });
      await api.create(Endpoints, { metadata: shopWindow, subsets: [{ addresses: [{ ip: '10.1.2.4' }], ports }] });
    },
    outcome: async (api) => {
      const { items } = await api.list(EndpointSlice, {
        labelSelector: 'kubernetes.io/service-name in (hello,window)',
      });
      return [items.map(({ endpoints }) => endpoints?.map(({ addresses }) => addresses)), [[['10.1.2.3']]]];
    },
  },
  'service-cidr-controller': {
    given: (api) => api.create(ServiceCIDR, { metadata: { name: shop.name }, spec: { cidrs: ['10.200.0.0/24'] } }),
    outcome: async (api) => {
      const range = await api.get(ServiceCIDR, shop);
      return [
        [range?.metadata.finalizers, range?.status.conditions],
        [['networking.k8s.io/service-cidr-finalizer'], [{ type: 'Ready', status: 'True' }]],
      ];
    },
  },
  'serviceaccount-token-controller': {
    given: async (api) => {
      await api.create(Secret, serviceAccountToken('filled', 'default'));
      await api.create(Secret, serviceAccountToken('orphan', 'nobody'));
    },
    outcome: async (api) => [
      (await api.list(Secret, { namespace: key.namespace })).items.map(({ data = {} }) => Object.keys(data).sort()),
      [['ca.crt', 'namespace', 'token']],
    ],
  },
  'legacy-serviceaccount-token-cleaner-controller': {
    given: async (api, cluster) => {
      const account = { namespace: key.namespace, name: 'default' };
      await api.create(Secret, serviceAccountToken('old', account.name));
      await api.patch(ServiceAccount, account, { type: 'merge', body: { secrets: [{ name: 'old' }] } });
      const tracking = { namespace: 'kube-system', name: 'kube-apiserver-legacy-service-account-token-tracking' };
      await api.patch(ConfigMap, tracking, { type: 'merge', body: { data: { since: '2020-01-01' } } });
      await cluster.time.sleep(2_000);
    },
    outcome: async (api) => [
      (await api.get(Secret, { namespace: key.namespace, name: 'old' }))?.metadata.labels,
      { 'kubernetes.io/legacy-token-invalid-since': '2026-01-01' },
    ],
  },
  'bootstrap-signer-controller': {
    given: async (api) => {
      await api.create(ConfigMap, { metadata: clusterInfo, data: { kubeconfig: 'whom to trust' } });
      await api.create(Secret, bootstrapToken('abcdef', '2030-01-01T00:00:00Z'));
    },
    outcome: async (api) => [
      Object.keys((await api.get(ConfigMap, clusterInfo))?.data ?? {}).sort(),
      ['jws-kubeconfig-abcdef', 'kubeconfig'],
    ],
  },
  'token-cleaner-controller': {
    given: async (api) => {
      await api.create(Secret, bootstrapToken('abcdef', '2020-01-01T00:00:00Z'));
      await api.create(Secret, bootstrapToken('ghijkl', '2030-01-01T00:00:00Z'));
    },
    outcome: async (api) => [
      (await api.list(Secret, { namespace: 'kube-system' })).items.map(({ metadata }) => metadata.name),
      ['bootstrap-token-ghijkl'],
    ],
  },
  'ttl-controller': {
    given: async (api) => {
      for (const name of ['a', 'b']) await api.create(Node, { metadata: { name }, spec: {} });
    },
    outcome: async (api) => [
      (await api.list(Node)).items.map(({ metadata }) => metadata.annotations?.['node.alpha.kubernetes.io/ttl']),
      ['0', '0'],
    ],
  },
  'namespace-controller': {
    given: async (api) => {
      await newNamespace(api);
      await api.create(ConfigMap, { metadata: { namespace: shop.name, name: 'a' } });
      await api.create(ConfigMap, { metadata: { namespace: shop.name, name: 'b' } });
      await api.delete(Namespace, shop);
    },
    outcome: async (api) => [await api.get(Namespace, shop), undefined],
  },
  'serviceaccount-controller': {
    given: newNamespace,
    outcome: async (api) => [
      (await api.get(ServiceAccount, { namespace: shop.name, name: 'default' }))?.metadata.name,
      'default',
    ],
  },
  'root-ca-certificate-publisher-controller': {
    given: newNamespace,
    outcome: async (api) => [
      Object.keys((await api.get(ConfigMap, { namespace: shop.name, name: 'kube-root-ca.crt' }))?.data ?? {}),
      ['ca.crt'],
    ],
  },
  'clusterrole-aggregation-controller': {
    given: (api) =>
      api.create(ClusterRole, {
        metadata: { name: 'moon-viewer', labels: { 'rbac.authorization.k8s.io/aggregate-to-view': 'true' } },
        rules: [moonRule],
      }),
    outcome: async (api) => [
      await Promise.all(
        ['view', 'edit', 'admin'].map(async (name) => {
          const role = await api.get(ClusterRole, { namespace: '', name });
          return role?.rules?.filter(({ resources }) => resources?.includes('moons'));
        }),
      ),
      [[moonRule], [moonRule], [moonRule]],
    ],
  },
  'validatingadmissionpolicy-status-controller': {
    given: (api) => {
      const resourceRules = [{ apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] }];
      return api.create(ValidatingAdmissionPolicy, {
        metadata: { name: shop.name },
        spec: { matchConstraints: { resourceRules }, validations: [{ expression: 'object.spec.replicas > 1' }] },
      });
    },
    outcome: async (api) => [
      (await api.get(ValidatingAdmissionPolicy, shop))?.status.typeChecking?.expressionWarnings?.map(
        ({ fieldRef }) => fieldRef,
      ),
      ['spec.validations[0].expression'],
    ],
  },
  'node-ipam-controller': {
    given: async (api) => {
      for (const name of ['a', 'b']) await api.create(Node, { metadata: { name }, spec: {} });
    },
    outcome: async (api) => [
      (await api.list(Node)).items.map(({ spec: { podCIDR } }) => podCIDR).sort(),
      ['10.244.0.0/24', '10.244.1.0/24'],
    ],
  },
  'node-lifecycle-controller': {
    lifetime: '70s',
    given: async (api) => {
      // Otherwise the failure of the only node would be a full outage.
      const labels = { 'node.kubernetes.io/exclude-disruption': '' };
      await api.create(Node, { metadata: { name: 'silent', labels }, spec: {} });
      const body = { status: { conditions: [{ type: 'Ready', status: 'True' }] } };
      await api.patch(Node, { namespace: '', name: 'silent' }, { type: 'merge', body }, { subresource: 'status' });
      await runningPod(api, { nodeName: 'silent', tolerations: [{ operator: 'Exists' }] });
    },
    outcome: async (api) => {
      const node = await api.get(Node, { namespace: '', name: 'silent' });
      const pod = await api.get(Pod, key);
      const readiness = pod?.status.conditions?.map(({ type, status }) => [type, status]);
      return [
        [node?.spec.taints?.map(({ effect }) => effect), readiness],
        [['NoSchedule', 'NoExecute'], [['Ready', 'False']]],
      ];
    },
  },
  'taint-eviction-controller': {
    given: async (api) => {
      const taints = [{ key: 'example.com/leave', effect: 'NoExecute' }];
      await api.create(Node, { metadata: { name: 'closed' }, spec: { taints } });
      await runningPod(api, { nodeName: 'closed' });
    },
    outcome: async (api) => [(await api.get(Pod, key))?.metadata.deletionTimestamp !== undefined, true],
  },
  'garbage-collector-controller': {
    given: async (api) => {
      const owner = await api.create(ConfigMap, { metadata: key });
      const reference = { apiVersion: 'v1', kind: 'ConfigMap', name: key.name, uid: owner.metadata.uid };
      const ownerReferences = [{ ...reference, blockOwnerDeletion: true }];
      for (const name of ['a', 'b']) {
        await api.create(ConfigMap, { metadata: { namespace: key.namespace, name, ownerReferences } });
      }
      await api.delete(ConfigMap, key, { propagationPolicy: 'Foreground' });
    },
    outcome: async (api) => {
      const { items } = await api.list(ConfigMap, { namespace: key.namespace });
      return [items.map(({ metadata }) => metadata.name), ['kube-root-ca.crt']];
    },
  },
  'pod-garbage-collector-controller': {
    lifetime: '45s',
    given: (api) => runningPod(api, { nodeName: 'gone', tolerations: [{ operator: 'Exists' }] }),
    outcome: async (api) => [await api.get(Pod, key), undefined],
  },
};
