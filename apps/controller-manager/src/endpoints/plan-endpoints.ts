import { type coreV1, type Draft, type Endpoints, type Pod, podAddress, type Service } from '@orrery/api/objects';
import { isPodReady, isPodTerminal } from '@orrery/controller';
import { endpointPorts, familiesOf, isNamedIn } from '../endpoint-slice/service-endpoint.ts';

const addressesMax = 1000;
const managedByLabel = 'endpoints.kubernetes.io/managed-by';
const headlessLabel = 'service.kubernetes.io/headless';
/** Tells that not all addresses are listed. */
export const overCapacityAnnotation = 'endpoints.kubernetes.io/over-capacity';

/**
 * The old form of a service's endpoints: each port with the addresses that serve it, ports with the same addresses together. Of more than 1,000
 * addresses the ready ones go first. A pod that has none of the service's ports is left out.
 */
export function planEndpoints(service: Service, pods: readonly Pod[]): Draft<Endpoints> {
  const isReady = (pod: Pod) => service.spec.publishNotReadyAddresses === true || isPodReady(pod);
  const serving = byAddress(
    service,
    pods.filter((pod) => belongs(service, pod) && hasPorts(service, pod)),
  );
  const isOver = serving.length > addressesMax;
  const listed = isOver ? [...serving.filter(isReady), ...serving.filter((pod) => !isReady(pod))] : serving;
  const subsets = servingsOf(service, listed.slice(0, addressesMax)).map(({ ports, pods: servers }) => {
    const subset: coreV1.EndpointSubset = { ...(ports.length > 0 && { ports }) };
    for (const pod of servers) {
      const list = isReady(pod) ? 'addresses' : 'notReadyAddresses';
      subset[list] ??= [];
      subset[list].push(addressOf(service, pod));
    }
    return subset;
  });
  const isHeadless = service.spec.clusterIP === 'None';
  const { name, namespace, labels } = service.metadata;
  return {
    metadata: {
      name,
      namespace,
      labels: { ...labels, ...(isHeadless && { [headlessLabel]: '' }), [managedByLabel]: 'endpoint-controller' },
      ...(isOver && { annotations: { [overCapacityAnnotation]: 'truncated' } }),
    },
    ...(subsets.length > 0 && { subsets }),
  };
}

/** Endpoints have only the service's first family. */
function ipOf(service: Service, pod: Pod): string {
  return podAddress(pod, familiesOf(service)[0]) ?? '';
}

function belongs(service: Service, pod: Pod): boolean {
  if (ipOf(service, pod) === '' || isPodTerminal(pod)) return false;
  return pod.metadata.deletionTimestamp === undefined || service.spec.publishNotReadyAddresses === true;
}

/** Only a headless service may have no ports at all. */
function hasPorts(service: Service, pod: Pod): boolean {
  return isPortless(service) || endpointPorts(service, pod).length > 0;
}

function isPortless({ spec }: Service): boolean {
  return spec.clusterIP === 'None' && (spec.ports ?? []).length === 0;
}

/** Upstream sorts addresses as texts, not as numbers. */
function byAddress(service: Service, pods: readonly Pod[]): Pod[] {
  return pods
    .map((pod) => ({ pod, key: `${ipOf(service, pod)} ${pod.metadata.uid}` }))
    .sort((a, b) => (a.key < b.key ? -1 : 1))
    .map(({ pod }) => pod);
}

/** Ports and all the pods that serve each of them. */
interface Serving {
  readonly ports: coreV1.EndpointPort[];
  readonly pods: readonly Pod[];
}

/** Every port is in one of them, and no two have the same pods. */
function servingsOf(service: Service, pods: readonly Pod[]): Serving[] {
  if (isPortless(service)) return pods.length > 0 ? [{ ports: [], pods }] : [];
  const served = pods.flatMap((pod) => portsOf(service, pod).map((port) => ({ port, pod })));
  const servings = new Map<string, Serving>();
  for (const [port, ofPort] of Map.groupBy(served, ({ port }) => JSON.stringify(port))) {
    const id = ofPort.map(({ pod }) => pod.metadata.uid).join();
    const serving = servings.getOrInsertComputed(id, () => ({ ports: [], pods: ofPort.map(({ pod }) => pod) }));
    serving.ports.push(JSON.parse(port) as coreV1.EndpointPort);
  }
  return [...servings.values()];
}

function portsOf(service: Service, pod: Pod): coreV1.EndpointPort[] {
  return endpointPorts(service, pod).map(({ name, ...port }) => ({
    ...(name && { name }),
    ...port,
  })) as coreV1.EndpointPort[];
}

function addressOf(service: Service, pod: Pod): coreV1.EndpointAddress {
  const { name, namespace, uid } = pod.metadata;
  const { nodeName, hostname } = pod.spec;
  return {
    ip: ipOf(service, pod),
    ...(isNamedIn(service, pod) && { hostname }),
    ...(nodeName && { nodeName }),
    targetRef: { kind: 'Pod', namespace, name, uid },
  };
}
