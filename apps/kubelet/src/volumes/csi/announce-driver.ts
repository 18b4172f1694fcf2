import { CSINode, type CSINodeDriver, Node, semanticEqual } from '@orrery/api/objects';
import { type ApiClient, ownerReference } from '@orrery/client';
import type { NodeGetInfoResponse } from '@orrery/proto/csi';
import { VolumeError } from '../volume-error.ts';
import type { VolumeTools } from '../volume-plugin.ts';

const nodeIdAnnotation = 'csi.volume.kubernetes.io/nodeid';
const countMax = 2 ** 31 - 1;

/** Writes what a driver says of the node into CSINode and Node; without `info`, that it is gone. Its labels stay: volumes select by them. */
export async function announceDriver(
  { api, nodeName }: VolumeTools,
  name: string,
  info: NodeGetInfoResponse | undefined,
): Promise<void> {
  const key = { namespace: '', name: nodeName };
  const node = await api.get(Node, key);
  if (node === undefined) throw new VolumeError(`node "${nodeName}" not found`);
  const labels = info?.accessibleTopology?.segments ?? {};
  for (const [label, value] of Object.entries(labels)) {
    const existing = node.metadata.labels?.[label] ?? value;
    if (existing === value) continue;
    throw new VolumeError(
      `detected topology value collision: driver reported "${label}":"${value}" but existing label is "${label}":"${existing}"`,
    );
  }
  const csiNode = await api.get(CSINode, key);
  const others = (csiNode?.spec.drivers ?? []).filter((driver) => driver.name !== name);
  const drivers = [...others, ...(info ? [entryOf(name, info)] : [])].sort((a, b) => (a.name < b.name ? -1 : 1));
  const ids =
    drivers.length > 0 ? JSON.stringify(Object.fromEntries(drivers.map((one) => [one.name, one.nodeID]))) : null;
  await api.patch(Node, key, {
    type: 'merge',
    body: { metadata: { labels, annotations: { [nodeIdAnnotation]: ids } } },
  });
  const metadata = { name: nodeName, ownerReferences: [ownerReference(node)] };
  if (csiNode === undefined) await api.create(CSINode, { metadata, spec: { drivers } });
  else await replaceDrivers(api, { ...csiNode, metadata: { ...csiNode.metadata, ...metadata } }, drivers);
}

function entryOf(name: string, { nodeId, maxVolumesPerNode, accessibleTopology }: NodeGetInfoResponse): CSINodeDriver {
  if (nodeId === '') throw new VolumeError('error adding CSI driver node info: driverNodeID must not be empty');
  const count = Math.min(Number(maxVolumesPerNode), countMax);
  const topologyKeys = Object.keys(accessibleTopology?.segments ?? {}).sort();
  return { name, nodeID: nodeId, topologyKeys, ...(count > 0 && { allocatable: { count } }) };
}

/** Only the limit of an entry may change; for anything else the entry goes first. */
async function replaceDrivers(api: ApiClient, csiNode: CSINode, drivers: CSINodeDriver[]): Promise<void> {
  const fixed = ({ name, nodeID, topologyKeys }: CSINodeDriver) => [name, nodeID, topologyKeys ?? []];
  const before = csiNode.spec.drivers ?? [];
  const kept = before.filter((old) => drivers.some((one) => semanticEqual(fixed(one), fixed(old))));
  const cleared =
    kept.length < before.length ? await api.update(CSINode, { ...csiNode, spec: { drivers: kept } }) : csiNode;
  await api.update(CSINode, { ...cleared, spec: { drivers } });
}
