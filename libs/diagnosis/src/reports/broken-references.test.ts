import { expect, it } from '@jest/globals';
import type { ApiObject } from '@orrery/api/objects';
import { findSuspects } from '../diagnose.ts';
import { ClusterView } from '../view/cluster-view.ts';
import { brokenReferences } from './broken-references.ts';

const labels = { app: 'web' };
const object = (apiVersion: string, kind: string, spec: object, rest = {}) =>
  ({ apiVersion, kind, metadata: { namespace: 'shop', name: 'web', labels }, spec, ...rest }) as unknown as ApiObject;
const podSpec = (fields = {}) => ({
  containers: [{ name: 'c', ports: [{ name: 'http', containerPort: 8080 }], ...fields }],
});
const workload = (kind: string, fields = {}) =>
  object(kind === 'Job' ? 'batch/v1' : 'apps/v1', kind, { template: { metadata: { labels }, spec: podSpec(fields) } });
const service = (targetPort: string | number, selector: object = labels) =>
  object('v1', 'Service', { selector, ports: [{ port: 80, targetPort }] });
const ingress = (name: string, port: object) =>
  object('networking.k8s.io/v1', 'Ingress', { defaultBackend: { service: { name, port } } });
const policy = (spec: object) => object('networking.k8s.io/v1', 'NetworkPolicy', spec);
const other = { matchLabels: { app: 'other' } };

it.each([
  [service('web'), 'targetPort web, but its pods declare only 8080 (http)'],
  [service(81), 'targetPort 81'],
  [service('http', { app: 'wbe' }), 'selector app=wbe matches no pod'],
  [service(8080, { 'statefulset.kubernetes.io/pod-name': 'web-0' }), undefined],
  [ingress('web', { number: 8080 }), 'Service web has no port 8080'],
  [ingress('web', { name: 'http' }), 'Service web has no port http'],
  [ingress('wbe', { number: 80 }), 'Service wbe is not among'],
  [ingress('web', { number: 80 }), undefined],
  [policy({ podSelector: other }), 'matches no pod'],
  [object('policy/v1', 'PodDisruptionBudget', { selector: other }), 'matches no pod'],
  [workload('DaemonSet', { livenessProbe: { httpGet: { port: 'web' } } }), 'no port of that name'],
  [workload('DaemonSet', { startupProbe: { grpc: { port: 81 } } }), 'declares only 8080'],
  [workload('DaemonSet', { readinessProbe: { tcpSocket: { port: 'http' } } }), undefined],
])('a manifest has its broken reference, if any: %#', (manifest, message) => {
  const [found, ...others] = brokenReferences([manifest, workload('Deployment'), service('http')]);
  expect(found).toEqual(message ? [expect.stringContaining(message)] : []);
  expect(others).toEqual([[], []]);
});

it('a Service without any workload beside it is not suspect', () => {
  expect(brokenReferences([service('http')])).toEqual([[]]);
});

const binding = {
  roleRef: { kind: 'Role', name: 'web' },
  subjects: [{ kind: 'ServiceAccount', namespace: 'other', name: 'web' }],
};

it.each([
  [[], []],
  [[], [{ ...workload('Job'), status: { completionTime: '2030-01-01T00:00:00Z' } }]],
  [['UndeclaredTargetPort'], [service(81)]],
  [['BlockedByNetworkPolicy'], [policy({ policyTypes: ['Ingress'] })]],
  [['NoClusterDns'], [policy({ policyTypes: ['Egress'] })]],
  [['SeveralWorkloads'], [workload('Job')]],
  [
    ['SubjectNotFound'],
    ['Role', 'RoleBinding'].map((kind) => object('rbac.authorization.k8s.io/v1', kind, {}, binding)),
  ],
])('a running application has the suspects %j', (reasons, changed) => {
  const pod = object('v1', 'Pod', podSpec(), { status: { conditions: [{ type: 'Ready', status: 'True' }] } });
  const view = new ClusterView({ objects: [...changed, pod, service('http')], nowMs: 0 });
  expect(findSuspects(view, () => true).map(({ reason }) => reason)).toEqual(reasons);
});
