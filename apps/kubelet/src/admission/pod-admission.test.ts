import { expect, it } from '@jest/globals';
import type { Pod } from '@orrery/api/objects';
import { NodeRequests } from './node-requests.ts';
import { admissionFailure } from './pod-admission.ts';

const podWith = (requests: Record<string, string>, uid = 'new', phase = 'Running', hostPort?: number) =>
  ({
    metadata: { uid },
    spec: { containers: [{ name: 'c', resources: { requests }, ports: hostPort ? [{ hostPort }] : [] }] },
    status: { phase },
  }) as unknown as Pod;

const nodeWith = (...pods: Pod[]): NodeRequests => {
  const node = new NodeRequests();
  for (const pod of pods) node.observe(pod);
  return node;
};

it('takes a pod with an extended resource that is not the kubelet’s own', () => {
  expect(admissionFailure(podWith({ 'example.com/dongle': '3' }), nodeWith(), { cpu: '1' })).toBeUndefined();
});

it('refuses what exceeds the resources that it offers', () => {
  expect(admissionFailure(podWith({ cpu: '2' }), nodeWith(podWith({ cpu: '500m' }, 'old')), { cpu: '2' })).toEqual({
    reason: 'OutOfcpu',
    message: "Pod was rejected: Node didn't have enough resource: cpu, requested: 2000, used: 500, capacity: 2000",
  });
});

it('counts a pod once, and no longer when it has ended or is gone', () => {
  const node = nodeWith(podWith({ cpu: '1' }, 'a', 'Pending', 80), podWith({ cpu: '1' }, 'a', 'Running', 80));
  const another = podWith({ cpu: '1500m' }, 'b', 'Pending', 80);
  expect(admissionFailure(another, node, { cpu: '2' })?.reason).toBe('OutOfcpu');
  expect(admissionFailure(another, node, { cpu: '4' })?.reason).toBe('NodePorts');
  node.observe(podWith({ cpu: '1' }, 'a', 'Succeeded', 80));
  expect(admissionFailure(another, node, { cpu: '2' })).toBeUndefined();
  node.observe(another);
  node.forget('b');
  expect({ pods: node.podCount, cpu: node.of('cpu').toString() }).toEqual({ pods: 0, cpu: '0' });
});

it('refuses one pod more than the node takes', () => {
  expect(admissionFailure(podWith({}), nodeWith(podWith({}, 'old')), { pods: '1' })).toEqual({
    reason: 'OutOfpods',
    message: "Pod was rejected: Node didn't have enough resource: pods, requested: 1, used: 1, capacity: 1",
  });
});
