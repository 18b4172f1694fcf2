import { expect, it } from '@jest/globals';
import type { Node, Pod } from '../generated/kinds.ts';
import { defaultNode } from './node-defaults.ts';
import { defaultPod } from './pod-defaults.ts';

it.each<[string | undefined, string[] | undefined, string[] | undefined]>([
  [undefined, undefined, undefined],
  ['a', undefined, ['a']],
  [undefined, ['a', 'b'], ['a', 'b']],
  ['a', ['a', 'b'], ['a', 'b']],
  ['c', ['a', 'b'], ['c']],
])('a podIP or podCIDR %s and its list %j become %j', (single, list, expected) => {
  const entries = (ips?: string[]) => ips?.map((ip) => ({ ip }));
  const pod = { spec: {}, status: { podIP: single, podIPs: entries(list) } } as Pod;
  const node = { spec: { podCIDR: single, podCIDRs: list }, status: {} } as Node;
  defaultPod(pod);
  defaultNode(node);
  expect(pod.status).toEqual({ podIP: expected?.[0], podIPs: entries(expected) });
  expect(node.spec).toEqual({ podCIDR: expected?.[0], podCIDRs: expected });
});
