import { expect, it } from '@jest/globals';
import type { Pod } from '@orrery/api/objects';
import { planPodRoutes } from './plan-pod-routes.ts';

function pod(ips: string, phase = 'Running', hostNetwork = false): Pod {
  return { spec: { hostNetwork }, status: { phase, podIPs: ips.split(',').map((ip) => ({ ip })) } } as Pod;
}

it.each([
  ["in its node's CIDR needs no route", pod('10.244.1.7'), [], []],
  [
    "in another node's CIDR gets one for each family",
    pod('10.244.2.7,fd00:0:0:2::7'),
    ['10.244.2.7', 'fd00:0:0:2::7'],
    [],
  ],
  ['outside the cluster CIDR gets none', pod('192.168.1.1'), [], ['192.168.1.1']],
  ['that has finished gets none', pod('10.244.2.7', 'Succeeded'), [], []],
  ['with hostNetwork gets none', pod('10.243.0.1', 'Running', true), [], []],
])('a pod %s', (_title, given, routed, foreign) => {
  const plan = planPodRoutes([given], ['10.244.1.0/24', 'fd00:0:0:1::/64'], ['10.244.0.0/16', 'fd00::/56']);
  expect(plan).toEqual({ routed, foreign });
});
