import {
  type coreV1,
  type Draft,
  type discoveryV1,
  type Endpoint,
  type EndpointSlice,
  type Endpoints,
  ipAddressText,
  parseIpAddress,
  semanticEqual,
} from '@orrery/api/objects';
import { controllerReference } from '@orrery/client';
import { managedByLabel, serviceNameLabel } from '../endpoint-slice/plan-endpoint-slices.ts';

export const mirroredBy = 'endpointslicemirroring-controller.k8s.io';
/** Addresses of each set of ports that are mirrored: they all fit into one slice. */
export const addressesMax = 1000;

/** Say nothing about where the service is. */
const ownAnnotations = [
  'endpoints.kubernetes.io/last-change-trigger-time',
  'kubectl.kubernetes.io/last-applied-configuration',
];

/** Writes that make the slices say what an Endpoints object says. */
export interface MirrorPlan {
  readonly create: readonly Draft<EndpointSlice>[];
  readonly update: readonly EndpointSlice[];
  readonly remove: readonly EndpointSlice[];
  /** Addresses that are left out because they are none. */
  readonly invalidCount: number;
  /** Addresses that are left out, for whatever reason. */
  readonly skippedCount: number;
}

/** Not mirrored: those whose author says so, and the locks of old leader elections. */
export function isMirrored({ metadata: { labels, annotations } }: Endpoints): boolean {
  return (
    labels?.['endpointslice.kubernetes.io/skip-mirror'] !== 'true' &&
    annotations?.['control-plane.alpha.kubernetes.io/leader'] === undefined
  );
}

/** One slice for each set of ports and family of addresses. */
export function planMirror(endpoints: Endpoints, existing: readonly EndpointSlice[]): MirrorPlan {
  const { slices, invalidCount, skippedCount } = contentOf(endpoints);
  const free = existing.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  const take = (suits: (slice: EndpointSlice) => boolean) => {
    const at = free.findIndex(suits);
    return at === -1 ? undefined : free.splice(at, 1)[0];
  };
  const wanted = slices.map((content) => ({
    content,
    current: take((slice) => contentId(slice) === contentId(content)),
  }));
  const create: Draft<EndpointSlice>[] = [];
  const update: EndpointSlice[] = [];
  for (const { content, current } of wanted) {
    // A slice that nobody needs any more is better changed than replaced.
    const reused = current ?? take(({ addressType }) => addressType === content.addressType);
    if (reused === undefined) create.push({ ...content, metadata: metadataOf(endpoints) });
    else if (current === undefined || !isUnchanged(reused, content, endpoints))
      update.push(changed(reused, content, endpoints));
  }
  return { create, update, remove: free, invalidCount, skippedCount };
}

type Content = Pick<EndpointSlice, 'addressType' | 'endpoints' | 'ports'>;

/** An address as one port has it. */
interface Member {
  readonly address: coreV1.EndpointAddress;
  readonly isReady: boolean;
}

interface PortGroup {
  readonly ports: discoveryV1.EndpointPort[];
  readonly members: readonly Member[];
}

interface Contents {
  readonly slices: readonly Content[];
  readonly invalidCount: number;
  readonly skippedCount: number;
}

function contentOf({ subsets = [] }: Endpoints): Contents {
  const slices: Content[] = [];
  let invalidCount = 0;
  let skippedCount = 0;
  for (const { ports, members } of groupByAddresses(subsets)) {
    const valid = members.flatMap((member) => endpointOf(member) ?? []);
    const mirrored = valid.slice(0, addressesMax);
    invalidCount += members.length - valid.length;
    skippedCount += members.length - mirrored.length;
    for (const [addressType, ofType] of Map.groupBy(mirrored, ({ family }) => family)) {
      slices.push({ addressType, ports, endpoints: ofType.map(({ endpoint }) => endpoint) });
    }
  }
  return { slices, invalidCount, skippedCount };
}

/** Ports with the same addresses are together, in whichever subsets they stand; of their addresses the ready ones come first. */
function groupByAddresses(subsets: readonly coreV1.EndpointSubset[]): PortGroup[] {
  const byPort = new Map<string, Map<string, Member>>();
  for (const { ports = [], addresses = [], notReadyAddresses = [] } of subsets) {
    const members = [
      ...addresses.map((address) => ({ address, isReady: true })),
      ...notReadyAddresses.map((address) => ({ address, isReady: false })),
    ];
    for (const port of ports.length === 0 ? [undefined] : ports) {
      const id = port === undefined ? '' : JSON.stringify(port);
      const known = byPort.getOrInsertComputed(id, () => new Map());
      for (const member of members) {
        const { ip, targetRef } = member.address;
        known.set(`${ip} ${targetRef?.uid ?? ''}`, member);
      }
    }
  }
  const groups = new Map<string, PortGroup>();
  for (const [port, byAddress] of byPort) {
    const sorted = [...byAddress].sort(([a], [b]) => (a < b ? -1 : 1));
    const id = sorted.map(([address, { isReady }]) => `${address} ${isReady}`).join();
    const members = sorted.map(([, member]) => member).sort((a, b) => Number(b.isReady) - Number(a.isReady));
    const group = groups.getOrInsertComputed(id, () => ({ ports: [], members }));
    if (port !== '') group.ports.push(portOf(JSON.parse(port) as coreV1.EndpointPort));
  }
  return [...groups.values()].filter(({ members }) => members.length > 0);
}

function portOf({ name = '', port, protocol = 'TCP', appProtocol }: coreV1.EndpointPort): discoveryV1.EndpointPort {
  return { name, port, protocol, ...(appProtocol && { appProtocol }) };
}

/** `undefined` where the address is none. Old objects may have leading zeros in theirs. */
function endpointOf({ address, isReady }: Member): { endpoint: Endpoint; family: string } | undefined {
  const { ip, hostname, nodeName, targetRef } = address;
  const parsed = parseIpAddress(ip.replace(/(?<![\da-f])0+(?=\d)/gi, ''));
  if (parsed === undefined) return undefined;
  const endpoint: Endpoint = {
    addresses: [ipAddressText(parsed)],
    conditions: { ready: isReady },
    ...(hostname && { hostname }),
    ...(nodeName && { nodeName }),
    ...(targetRef && { targetRef }),
  };
  return { endpoint, family: `IPv${parsed.family}` };
}

function contentId({ addressType, ports }: Content): string {
  const texts = (ports ?? []).map(
    ({ name, port, protocol, appProtocol }) => `${name}/${port}/${protocol}/${appProtocol}`,
  );
  return [addressType, ...texts.sort()].join();
}

function changed(slice: EndpointSlice, content: Content, endpoints: Endpoints): EndpointSlice {
  const { generateName: _, ...metadata } = metadataOf(endpoints);
  return { ...slice, ...content, metadata: { ...slice.metadata, ...metadata } };
}

function isUnchanged(slice: EndpointSlice, content: Content, endpoints: Endpoints): boolean {
  const { endpoints: wanted, metadata } = changed(slice, content, endpoints);
  const { labels, annotations = {}, ownerReferences } = slice.metadata;
  const before = { endpoints: sorted(slice.endpoints), labels, annotations, ownerReferences };
  const { labels: newLabels, annotations: newAnnotations, ownerReferences: newOwners } = metadata;
  const after = { labels: newLabels, annotations: newAnnotations, ownerReferences: newOwners };
  return semanticEqual({ endpoints: sorted(wanted), ...after }, before);
}

function sorted(endpoints: readonly Endpoint[] | undefined): Endpoint[] {
  return [...(endpoints ?? [])].sort((a, b) => ((a.addresses[0] ?? '') < (b.addresses[0] ?? '') ? -1 : 1));
}

function metadataOf(endpoints: Endpoints) {
  const { name, namespace, labels, annotations = {} } = endpoints.metadata;
  return {
    generateName: `${name}-`,
    namespace,
    labels: { ...labels, [serviceNameLabel]: name, [managedByLabel]: mirroredBy },
    annotations: Object.fromEntries(Object.entries(annotations).filter(([key]) => !ownAnnotations.includes(key))),
    ownerReferences: [controllerReference(endpoints)],
  };
}
