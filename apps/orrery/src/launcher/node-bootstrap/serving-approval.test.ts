import { expect, it } from '@jest/globals';
import type { Node } from '@orrery/api/objects';
import type { SigningRequest } from '@orrery/certificates';
import { servingRefusal, servingSigner } from './serving-approval.ts';

const network = { clusterCidr: '10.244.0.0/16', serviceCidr: '10.96.0.0/12', gatewayIp: '192.0.2.1' };
const nodes = ['own', 'other'].map(
  (name, index) => ({ metadata: { name }, status: { addresses: [{ address: `192.0.2.${index + 2}` }] } }) as Node,
);
const spec = { username: 'system:node:own', groups: ['system:nodes'], request: '', signerName: servingSigner };

it.each<[Partial<SigningRequest>, string | undefined]>([
  [{}, undefined],
  [{ ipAddresses: ['192.0.2.9'] }, undefined],
  [{ commonName: 'system:node:other' }, 'only a node may request it, and only for itself'],
  [{ dnsNames: ['kubernetes'] }, 'only addresses are certified, no names'],
  [{ ipAddresses: ['192.0.2.1'] }, '192.0.2.1 is an address of the API server'],
  [{ ipAddresses: ['192.0.2.3'] }, '192.0.2.3 is the address of the node other'],
  [{ ipAddresses: ['10.96.0.7'] }, '10.96.0.7 is in the reserved CIDR 10.96.0.0/12'],
  [{ ipAddresses: ['127.0.0.2'] }, '127.0.0.2 is in the reserved CIDR 127.0.0.0/8'],
  [{ ipAddresses: ['192.0.2.2', 'fd00::2'] }, 'a node of this cluster needs one IPv4 address, not "192.0.2.2,fd00::2"'],
])("a kubelet's request with %j is refused with: %s", (change, refusal) => {
  const asked = { commonName: spec.username, dnsNames: [], ipAddresses: ['192.0.2.2'], ...change } as SigningRequest;
  expect(servingRefusal(spec, asked, { network, nodes, apiNames: ['localhost', '192.0.2.1'] })).toBe(refusal);
});
