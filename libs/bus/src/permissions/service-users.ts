import type { BusRights } from '../bus.ts';
import { Subjects } from '../subjects.ts';
import { type BusService, mergedRights, rightsOf, userNameOf, writesRegistry } from './bus-service.ts';

/** A user of the broker, with the subjects it may use and no others. */
export interface BusUser extends BusRights {
  readonly name: string;
  readonly password: string;
}

export interface ServiceUsersOptions {
  readonly cluster: string;
  /** Names of the nodes. */
  readonly nodes: readonly string[];
  /** The password of each user, by its name. */
  readonly password: (user: string) => string;
  /** Who writes the registry log: storage, or the API servers where an etcd cluster keeps the objects. Default `storage`. */
  readonly registryWriter?: 'storage' | 'apiserver';
  /** All who use the bus. */
  readonly services: readonly BusService[];
}

/** Which service, and for those that run on each node, where. */
export type BusRole = string | { readonly service: string; readonly node: string };

/** The broker's name for a role: `storage`, `kubelet-node-1`. */
export function busUserName(role: BusRole): string {
  return typeof role === 'string' ? role : userNameOf(role.service, role.node);
}

/** All users of one cluster. A compromised node can read what its own services read, and nothing that is another node's. */
export function serviceUsers(options: ServiceUsersOptions): BusUser[] {
  const { cluster, nodes, password, registryWriter = 'storage', services } = options;
  const subjects = new Subjects(cluster);
  const userOf = (service: BusService, node?: string): BusUser => {
    const name = userNameOf(service.name, node);
    const rights = rightsOf(subjects, service, node);
    const all = service.name === registryWriter ? mergedRights(rights, writesRegistry(subjects)) : rights;
    return { name, password: password(name), ...all };
  };
  return [
    ...services.filter(({ perNode }) => !perNode).map((service) => userOf(service)),
    ...nodes.flatMap((node) => services.filter(({ perNode }) => perNode).map((service) => userOf(service, node))),
  ];
}
