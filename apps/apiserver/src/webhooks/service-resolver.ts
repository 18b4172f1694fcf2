import type { Duplex } from 'node:stream';
import { type Endpoint, type EndpointSlice, notFound, type Service, serviceUnavailable } from '@orrery/api';
import type { Random } from '@orrery/runtime';
import type { ObjectCache } from '../cache/object-cache.ts';
import { selectsLocalPods } from './local-backends.ts';
import type { SimulatedAddresses } from './simulated-addresses.ts';

/** Where a TCP connection goes. */
export interface Authority {
  /** An IP address, or the DNS name of an external service. */
  readonly host: string;
  readonly port: number;
  /** The address exists in the API only: `openRequest` does not connect to it. */
  readonly simulated: boolean;
  /** Where the host has no route to the pod: `openRequest` connects by this. */
  readonly connect?: (signal: AbortSignal) => Promise<Duplex>;
}

/** An address behind a Service, and what has it. */
export interface ReadyAddress extends Pick<Authority, 'host' | 'port'> {
  readonly targetRef?: Endpoint['targetRef'];
}

const serviceNameLabel = 'kubernetes.io/service-name';

/** Finds the endpoints behind Services, so that the API server need not be able to reach cluster IPs. */
export class ServiceResolver {
  constructor(
    private readonly cache: ObjectCache,
    private readonly random: Random,
    private readonly simulatedAddresses: SimulatedAddresses,
    readonly routes: { to(ip: string, port: number): Pick<Authority, 'connect'> | undefined },
  ) {}

  /** One of the ready endpoints of the Service's port. Throws `NotFound`, or `ServiceUnavailable` in upstream's words. */
  resolve(namespace: string, name: string, port: number): Authority {
    const service = this.service(namespace, name);
    // In the singular, as upstream's listers say it.
    if (service === undefined) throw notFound({ group: '', resource: 'service' }, name);
    if (service.spec.type === 'ExternalName') {
      return { host: service.spec.externalName ?? '', port, simulated: false };
    }
    const candidates = readyEndpoints(service, this.slices(namespace, name), port);
    const chosen = candidates.length > 0 ? candidates[this.random.integer(candidates.length)] : undefined;
    if (chosen === undefined) throw serviceUnavailable(`no endpoints available for service ${JSON.stringify(name)}`);
    const { host, targetRef } = chosen;
    const simulated = this.simulatedAddresses.isOfEndpoint(host, targetRef);
    return { host, port: chosen.port, simulated, ...this.routes.to(host, chosen.port) };
  }

  /**
   * Whether only simulated pods can be behind the Service's port. A selector leads to such pods also while none is ready. A missing Service or port
   * is not simulated: it is as wrong as on any cluster. Nor is a Service of a mapped image, ready or not.
   */
  isSimulated(namespace: string, name: string, port: number): boolean {
    const service = this.service(namespace, name);
    if (service === undefined || service.spec.type === 'ExternalName') return false;
    if (!service.spec.ports?.some((candidate) => candidate.port === port)) return false;
    const { localPods } = this.simulatedAddresses;
    if (localPods && selectsLocalPods(service, this.cache, localPods)) return false;
    const ready = readyEndpoints(service, this.slices(namespace, name), port);
    const hasSelector = Object.keys(service.spec.selector ?? {}).length > 0;
    if (!hasSelector && ready.some(({ host }) => localPods?.isLocal(host))) return false;
    if (ready.length > 0)
      return ready.every(({ host, targetRef }) => this.simulatedAddresses.isOfEndpoint(host, targetRef));
    return this.simulatedAddresses.hasSimulatedPods && hasSelector;
  }

  /** While true, `isSimulated` also depends on pods and workloads. */
  get hasMappedImages(): boolean {
    return this.simulatedAddresses.localPods?.hasMappings ?? false;
  }

  service(namespace: string, name: string): Service | undefined {
    const found = this.cache.resource('', 'services').get(`/registry/core/services/${namespace}/${name}`);
    return found?.object as Service | undefined;
  }

  slices(namespace: string, name: string): EndpointSlice[] {
    const all = this.cache.resource('discovery.k8s.io', 'endpointslices');
    return all
      .range(`/registry/discovery.k8s.io/endpointslices/${namespace}/`)
      .map(({ object }) => object as EndpointSlice)
      .filter(({ metadata }) => metadata.labels?.[serviceNameLabel] === name);
  }
}

/** Every ready address behind the Service's port. Throws `ServiceUnavailable` where the Service has no such port. */
export function readyEndpoints(service: Service, slices: readonly EndpointSlice[], port: number): ReadyAddress[] {
  const servicePort = (service.spec.ports ?? []).find((candidate) => candidate.port === port);
  if (servicePort === undefined) {
    throw serviceUnavailable(`no service port ${port} found for service ${JSON.stringify(service.metadata.name)}`);
  }
  return slices.flatMap(({ endpoints, ports }) => {
    const number = ports?.find(({ name = '' }) => name === (servicePort.name ?? ''))?.port;
    if (number === undefined) return [];
    return (endpoints ?? [])
      .filter(isReady)
      .flatMap(({ targetRef, addresses }) => addresses.map((host) => ({ host, port: number, targetRef })));
  });
}

export function isReady({ conditions }: Endpoint): boolean {
  return conditions?.ready !== false;
}
