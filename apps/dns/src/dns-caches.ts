import { ConfigMap, EndpointSlice, Service } from '@orrery/api/objects';
import { type KnownObjects, serviceIndexes, sliceIndexes } from '@orrery/api/routing';
import type { Informer } from '@orrery/client';
import type { Manager } from '@orrery/service';
import { kubeDnsKey } from './kube-dns/publish-kube-dns.ts';

/** The objects that cluster DNS watches. */
export class DnsCaches {
  readonly services: Informer<Service>;
  readonly slices: Informer<EndpointSlice>;
  /** The `kube-dns` ConfigMap. */
  readonly settings: Informer<ConfigMap>;
  readonly listers: KnownObjects;

  constructor({ informers }: Manager) {
    this.services = informers.for(Service, { indexes: serviceIndexes });
    this.slices = informers.for(EndpointSlice, { indexes: sliceIndexes });
    const fieldSelector = `metadata.namespace=${kubeDnsKey.namespace},metadata.name=${kubeDnsKey.name}`;
    this.settings = informers.for(ConfigMap, { fieldSelector });
    this.listers = { services: this.services.lister, slices: this.slices.lister };
  }
}
