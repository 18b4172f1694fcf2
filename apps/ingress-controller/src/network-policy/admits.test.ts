import { expect, it } from '@jest/globals';
import type { NetworkPolicy, Pod } from '@orrery/api/objects';
import { admits } from './admits.ts';

const pod = {
  metadata: { namespace: 'shop', labels: { app: 'web' } },
  spec: { containers: [{ ports: [{ name: 'http', containerPort: 8080 }] }] },
} as unknown as Pod;
const namespaceLabels = { 'kubernetes.io/metadata.name': 'kube-system' };
const client = { service: 'ingress-controller', address: '10.244.0.1', namespaceLabels } as const;
const system = { namespaceSelector: { matchLabels: namespaceLabels } };
const pods = (matchLabels: object) => ({ podSelector: { matchLabels } });
const from = (peer: object) => ({ ingress: [{ from: [peer] }] });
const onPort = (port: object) => ({ ingress: [{ ports: [port] }] });

it.each<[string, object, boolean, string?]>([
  ['without rules', {}, false],
  ['of another namespace', {}, true, 'office'],
  ['for other pods', pods({ app: 'db' }), true],
  ['for egress only', { policyTypes: ['Egress'] }, true],
  ['for all pods of its own namespace', from({ podSelector: {} }), false],
  ['for kube-system', from(system), true],
  ['for the controller', from({ ...system, ...pods({ component: 'ingress-controller' }) }), true],
  ['for cluster DNS', from({ ...system, ...pods({ 'k8s-app': 'kube-dns' }) }), false],
  ['for its address, with leading zeros', from({ ipBlock: { cidr: '010.0.0.0/8' } }), true],
  ['for all but the pod CIDR', from({ ipBlock: { cidr: '0.0.0.0/0', except: ['10.244.0.0/16'] } }), false],
  ['for the port by name', onPort({ port: 'http' }), true],
  ['for a range of ports', onPort({ port: 8000, endPort: 8080 }), true],
  ['for the port of the Service', onPort({ port: 80 }), false],
  ['for UDP', onPort({ protocol: 'UDP' }), false],
])('decides on the controller under a policy %s', (...[, spec, isAdmitted, namespace = 'shop']) => {
  const policy = { metadata: { namespace }, spec: { podSelector: {}, policyTypes: ['Ingress'], ...spec } };
  expect(admits([policy as NetworkPolicy], pod, 8080, client)).toBe(isAdmitted);
});
