import type { TestCluster } from '@orrery/testing';
import { joinObjects } from '../../../apps/orrery/src/launcher/node-bootstrap/join-objects.ts';

/** Gives a test cluster the objects of one with `--node-ip`. */
export async function applyJoinObjects({ api, certificates }: TestCluster): Promise<void> {
  const network = { clusterCidr: '10.244.0.0/16', serviceCidr: '10.96.0.0/12', gatewayIp: '127.0.0.1' };
  const joinable = { facts: { network }, apiPort: 6443, authority: certificates.authority.certificate };
  for (const [type, metadata, content] of joinObjects(joinable)) await api.create(type, { metadata, ...content });
}
