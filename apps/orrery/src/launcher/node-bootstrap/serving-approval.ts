import { type CertificateSigningRequest, type Node, parseIpAddress } from '@orrery/api/objects';
import type { SigningRequest } from '@orrery/certificates';
import type { ClusterNetwork } from '@orrery/service';
import { nodeAddressProblem } from './node-address-rules.ts';

export const servingSigner = 'kubernetes.io/kubelet-serving';
/** On the requests of `orrery join`. Those of other kubelets are left to whoever approves them. */
export const joinLabel = 'orrery.dev/join';

export interface TakenAddresses {
  readonly network: ClusterNetwork;
  /** Those for which the API server's certificate holds. */
  readonly apiNames: readonly string[];
  readonly nodes: readonly Node[];
}

/** Why a kubelet does not get this certificate: one authority signs all servers, so it could pass for any whose name it is given. */
export function servingRefusal(
  { username, groups }: CertificateSigningRequest['spec'],
  asked: SigningRequest,
  { network, apiNames, nodes }: TakenAddresses,
): string | undefined {
  if (username !== asked.commonName || !groups?.includes('system:nodes'))
    return 'only a node may request it, and only for itself';
  if (asked.dnsNames.length > 0) return 'only addresses are certified, no names';
  const wanted = asked.ipAddresses.map((address) => parseIpAddress(address)?.bits);
  const isWanted = (address: string) => wanted.includes(parseIpAddress(address)?.bits ?? -1n);
  if (apiNames.some(isWanted)) return `${apiNames.find(isWanted)} is an address of the API server`;
  for (const { metadata, status } of nodes) {
    const taken = status.addresses?.find(({ address }) => isWanted(address));
    if (taken && `system:node:${metadata.name}` !== username)
      return `${taken.address} is the address of the node ${metadata.name}`;
  }
  return nodeAddressProblem(asked.ipAddresses, network);
}
