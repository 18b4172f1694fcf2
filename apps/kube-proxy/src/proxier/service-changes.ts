import { isDeepStrictEqual } from 'node:util';
import { EndpointSlice, keyText, Node, type ObjectKey, Service } from '@orrery/api/objects';
import { addressesIn, type RoutedPort, routedPorts } from '@orrery/api/routing';
import type { Informer, Informers } from '@orrery/client';
import type { IpFamily } from '@orrery/packet-filter';
import { isServerSlice, type Startup } from '@orrery/service';
import type { ServerEndpoints } from '../server-endpoints/server-endpoints.ts';
import type { ChangeMetrics } from './change-metrics.ts';

const sliceIndexes = {
  service: (slice: EndpointSlice) => [keyText(serviceOf(slice))],
  ofServers: (slice: EndpointSlice) => (isServerSlice(slice) ? ['true'] : []),
};

/** Follows services, their slices and the node, and knows which services have changed. */
export class ServiceChanges {
  private readonly services: Informer<Service>;
  private readonly slices: Informer<EndpointSlice>;
  private readonly nodes: Informer<Node>;
  private changed = new Map<string, ObjectKey>();

  constructor(
    informers: Informers,
    private readonly nodeName: string,
    readonly servers: ServerEndpoints,
  ) {
    this.services = informers.for(Service);
    this.slices = informers.for(EndpointSlice, { indexes: sliceIndexes });
    this.nodes = informers.for(Node, { fieldSelector: `metadata.name=${nodeName}` });
  }

  /** The first `take` after this call has all services: rules made from a part would cut the others off. */
  async follow(startup: Startup, metrics: ChangeMetrics, onChange: () => void): Promise<void> {
    const note = ({ namespace = '', name }: { namespace?: string; name: string }): void => {
      this.changed.set(keyText({ namespace, name }), { namespace, name });
      onChange();
    };
    const noteAll = (): void => {
      for (const { metadata } of this.services.lister.list()) note(metadata);
    };
    noteAll();
    await startup.run(this.servers);
    this.servers.onChange(() => {
      for (const slice of this.serverSlices()) note(serviceOf(slice));
    });
    await startup.run(
      this.services.onChange(({ previous, current = previous }) => {
        metrics.serviceChanged();
        if (current) note(current.metadata);
      }),
    );
    await startup.run(
      this.slices.onChange(({ previous, current }) => {
        metrics.sliceChanged(previous, current);
        for (const slice of [previous, current]) if (slice) note(serviceOf(slice));
      }),
    );
    await startup.run(
      this.nodes.onChange(({ previous, current }) => {
        if (!isDeepStrictEqual(placeOf(previous), placeOf(current))) noteAll();
      }),
    );
  }

  /** The services that have changed since the last call, by `namespace/name`. */
  take(): ReadonlyMap<string, ObjectKey> {
    const { changed } = this;
    this.servers.update(this.serverSlices());
    this.changed = new Map();
    return changed;
  }

  /** Resolves when the changes of slices up to this revision have been noted. */
  slicesCaughtUp(revision: number, signal: AbortSignal): Promise<void> {
    return this.slices.caughtUp(String(revision), signal);
  }

  get serviceCount(): number {
    return this.services.lister.list().length;
  }

  get node(): Node | undefined {
    return this.nodes.lister.get({ namespace: '', name: this.nodeName });
  }

  nodeIp(family: IpFamily): string | undefined {
    return addressesIn(family, placeOf(this.node).addresses)[0];
  }

  ports(key: ObjectKey, family: IpFamily): RoutedPort[] {
    const service = this.services.lister.get(key);
    const topology = { nodeName: this.nodeName, zone: placeOf(this.node).zone };
    return service ? routedPorts(service, this.servers.withoutDead(this.slicesOf(key)), family, topology) : [];
  }

  slicesOf(service: ObjectKey): EndpointSlice[] {
    return this.slices.lister.byIndex('service', keyText(service));
  }

  private serverSlices(): EndpointSlice[] {
    return this.slices.lister
      .byIndex('ofServers', 'true')
      .filter((slice) => this.services.lister.get(serviceOf(slice))?.spec.clusterIP !== 'None');
  }
}

function serviceOf({ metadata }: EndpointSlice): ObjectKey {
  return { namespace: metadata.namespace ?? '', name: metadata.labels?.['kubernetes.io/service-name'] ?? '' };
}

function placeOf(node: Node | undefined): { zone: string | undefined; addresses: string[] } {
  const internal = node?.status.addresses?.filter(({ type }) => type === 'InternalIP') ?? [];
  return {
    zone: node?.metadata.labels?.['topology.kubernetes.io/zone'],
    addresses: internal.map(({ address }) => address),
  };
}
