/** Escapes a name into one subject token: `.`, `*`, `>`, `%` and white space become `%XX`; the empty name becomes `_`. */
export function subjectToken(name: string): string {
  if (name === '') return '_';
  return name.replace(/[.*>%\s]/g, (c) => `%${c.charCodeAt(0).toString(16).toUpperCase().padStart(2, '0')}`);
}

/** Undoes `subjectToken`. */
export function tokenName(token: string): string {
  if (token === '_') return '';
  return token.replace(/%([0-9A-F]{2})/g, (_, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));
}

/** The page of an API server's status with its rejected requests. It is no valid HTTP target, so no metrics port serves it. */
export const requestLogPage = 'request log';

/** What a registry subject is made of. Empty strings: core group, no route, cluster-scoped. */
export interface RegistrySubject {
  readonly group: string;
  readonly resource: string;
  readonly route: string;
  readonly namespace: string;
  readonly name: string;
}

/** The subjects of one cluster. docs/internals/architecture.md explains the main ones. */
export class Subjects {
  constructor(
    /** The first token of every subject. */
    readonly cluster: string,
  ) {}

  /** Raft messages to one storage member. */
  raft(member: string): string {
    return `${this.cluster}.raft.${subjectToken(member)}`;
  }

  /** Requests to one storage member of a deployment, also while it serves nothing else. */
  recovery(member: string, topic: 'standing' | 'step' | 'backup'): string {
    return `${this.raft(member)}.${topic}`;
  }

  /** Any storage member. */
  kv(): string {
    return `${this.cluster}.kv`;
  }

  /** One storage member. */
  kvMember(member: string): string {
    return `${this.cluster}.kv.${subjectToken(member)}`;
  }

  /** A backup of the store, streamed by any storage member. */
  backup(): string {
    return `${this.cluster}.backup`;
  }

  /** All stored objects, streamed by any API server to the recorder. */
  snapshot(): string {
    return `${this.cluster}.snapshot`;
  }

  /** Requests of the control API, from API servers to the launcher. */
  controlApi(): string {
    return `${this.cluster}.control-api`;
  }

  /** The stored objects below admission, from the launcher to one API server. */
  state(instance: string): string {
    return `${this.cluster}.state.${subjectToken(instance)}`;
  }

  /** Queries of the cluster's past, to the recorder. */
  history(): string {
    return `${this.cluster}.history`;
  }

  /** Searches of one node's recent logs, to its log collector. */
  logs(node: string): string {
    return `${this.cluster}.logs.${subjectToken(node)}`;
  }

  /** Connections to the pods of one simulated node, from other nodes' container runtimes. */
  simulatedPods(node: string): string {
    return `${this.cluster}.simulated-pods.${subjectToken(node)}`;
  }

  /** Matches `simulatedPods` of every node. */
  simulatedPodsOfAll(): string {
    return `${this.cluster}.simulated-pods.*`;
  }

  /** Requests for a sign-in address, to the dashboard. */
  dashboard(): string {
    return `${this.cluster}.dashboard`;
  }

  /** Requests for a fork of the cluster, from the dashboard to the launcher. */
  fork(): string {
    return `${this.cluster}.fork`;
  }

  /** Requests of one user to any API server; the broker lets a user publish to its own subject only. */
  api(user: string): string {
    return `${this.cluster}.api.${subjectToken(user)}`;
  }

  /** What API servers serve. */
  apiOfAll(): string {
    return `${this.cluster}.api.*`;
  }

  /** The user in a subject made by `api`. */
  apiUser(subject: string): string {
    return tokenName(subject.slice(subject.lastIndexOf('.') + 1));
  }

  /** Of one object's entries in the registry log. */
  registry(subject: RegistrySubject): string {
    const { group, resource, route, namespace, name } = subject;
    const tokens = [group === '' ? 'core' : group, resource, route, namespace, name].map(subjectToken);
    return `${this.cluster}.registry.${tokens.join('.')}`;
  }

  /** Pattern of all events of a resource; with `route`, only those routed there (a node's pods); with `name`, only those of objects of that name; likewise `namespace`. */
  registryOf(group: string, resource: string, route?: string, name?: string, namespace?: string): string {
    const head = `${this.cluster}.registry.${subjectToken(group === '' ? 'core' : group)}.${subjectToken(resource)}`;
    if (name !== undefined || namespace !== undefined)
      return [head, ...[route, namespace, name].map((one) => (one === undefined ? '*' : subjectToken(one)))].join('.');
    return route === undefined ? `${head}.>` : `${head}.${subjectToken(route)}.>`;
  }

  /** Matches all entries of the registry log. */
  registryOfAll(): string {
    return `${this.cluster}.registry.>`;
  }

  /** Name of the registry log. */
  registryLog(): string {
    return `${this.cluster}-registry`;
  }

  /** Where every instance of every service answers status questions. */
  status(service: string, instance: string): string {
    return `${this.cluster}.status.${subjectToken(service)}.${subjectToken(instance)}`;
  }

  /** Where every instance of every service takes orders. */
  control(service: string, instance: string): string {
    return `${this.cluster}.control.${subjectToken(service)}.${subjectToken(instance)}`;
  }

  /** Where an instance takes injected faults. */
  chaos(service: string, instance: string): string {
    return `${this.cluster}.chaos.${subjectToken(service)}.${subjectToken(instance)}`;
  }
}
