import { internal, type Node } from '@orrery/api';

const kubeletPortDefault = 10_250;

/** Throws `InternalError` for a node without an address. */
export function kubeletAddressOf({ metadata, status }: Node): { node: string; host: string; port: number } {
  const byType = (type: string) => status.addresses?.find((address) => address.type === type)?.address;
  const host = byType('InternalIP') ?? byType('Hostname');
  if (host === undefined) throw internal(new Error(`no preferred addresses found; known addresses: []`));
  return { node: metadata.name, host, port: status.daemonEndpoints?.kubeletEndpoint?.Port || kubeletPortDefault };
}
