import { type EndpointSlice, keyText, type Service } from '@orrery/api/objects';
import type { Lister } from '@orrery/client';
import type { ServicePortName } from '../routing/route.ts';
import { portOf } from './references.ts';

export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/** The endpoints of one port of a Service. */
export interface Pool {
  readonly endpoints: readonly Endpoint[];
  readonly speaksHttp2: boolean;
  /** There are ready endpoints, but NetworkPolicies close all of them to the controller. */
  readonly isClosed?: boolean;
  /** Counts requests, for the round robin. */
  turn: number;
}

/** Says which endpoints the controller may connect to. */
export interface EndpointGate {
  /** Changes whenever a verdict may have. */
  readonly generation: number;
  admits(endpoint: Endpoint): boolean;
}

const openGate: EndpointGate = { generation: 0, admits: () => true };

export const serviceNameLabel = 'kubernetes.io/service-name';

/** `namespace/name` of a slice's Service. */
export function serviceOf({ metadata }: EndpointSlice): string {
  return `${metadata.namespace}/${metadata.labels?.[serviceNameLabel]}`;
}

/** Pools are made at their first request, so a change of endpoints costs nothing but the pools of its Service. */
export class EndpointPools {
  private readonly pools = new Map<string, Map<number | string, Pool & { readonly generation: number }>>();

  /** `slices` has the index `service`, by `serviceOf`. */
  constructor(
    private readonly services: Lister<Service>,
    private readonly slices: Lister<EndpointSlice>,
    private readonly gate = openGate,
  ) {}

  /** `undefined` where the Service or its port does not exist. */
  of(backend: ServicePortName): Pool | undefined {
    const key = keyText(backend);
    const known = this.pools.get(key)?.get(backend.port);
    const { generation } = this.gate;
    if (known?.generation === generation) return known;
    const service = this.services.get(backend);
    const port = service && portOf(service, backend);
    if (!port) return undefined;
    const slices = this.slices.byIndex('service', key);
    const ready = endpointsOf(slices, port.name ?? '', 'ready');
    const all = ready.length > 0 ? ready : endpointsOf(slices, port.name ?? '', 'serving');
    const endpoints = all.filter((endpoint) => this.gate.admits(endpoint));
    const pool = {
      endpoints,
      speaksHttp2: port.appProtocol === 'kubernetes.io/h2c',
      isClosed: all.length > 0 && endpoints.length === 0,
      turn: known?.turn ?? 0,
      generation,
    };
    this.pools.set(key, (this.pools.get(key) ?? new Map()).set(backend.port, pool));
    return pool;
  }

  /** The Service, as `namespace/name`, or one of its slices has changed. */
  forget(service: string): void {
    this.pools.delete(service);
  }
}

function endpointsOf(slices: readonly EndpointSlice[], portName: string, condition: 'ready' | 'serving'): Endpoint[] {
  return slices.flatMap(({ addressType, ports, endpoints }) => {
    const port = ports?.find(({ name = '' }) => name === portName)?.port;
    // A name could resolve to the machine's loopback, which the API refuses as an address.
    if (!port || addressType === 'FQDN') return [];
    return (endpoints ?? [])
      .filter(({ conditions }) => conditions?.[condition] ?? conditions?.ready ?? true)
      .flatMap(({ addresses: [host] }) => (host ? [{ host, port }] : []));
  });
}
