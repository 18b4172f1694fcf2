import type { AccountOwner, NatsBusOptions } from '@orrery/bus';

/** The configuration of a service that runs as a process of its own. */
export interface ServiceFile<Settings> {
  /** First token of all subjects. */
  readonly cluster: string;
  /** A name that no other replica has. */
  readonly instance: string;
  /**
   * `servers`, `user`, `password`, `login` where NATS knows the user by another name, and `tls` with `caFile`, `certFile` and `keyFile`. `auth` replaces the password with `credsFile`, `nkeyFile`, `tokenFile`, or
   * `user` and `passwordFile`. Left out: a bus inside the process, for a service that works on
   * another cluster's API and is asked by nobody.
   */
  readonly bus?: Pick<NatsBusOptions, 'servers' | 'user' | 'login' | 'password' | 'auth' | 'tls' | 'requestsSyncs'>;
  /** The cluster's `id` and `place`. The service starts only if its NATS account is fully configured, and is no other cluster's. Left out: no such check. */
  readonly accountOwner?: AccountOwner;
  /** The service's own folder, absolute. */
  readonly folder: string;
  /** Default `info`. */
  readonly logLevel?: 'debug' | 'info' | 'warn' | 'error';
  /** Serves `/livez` and `/readyz` over HTTP on all addresses; `/readyz/service` names the checks that fail. Left out: no port. */
  readonly probePort?: number;
  /** Serves `/metrics` over HTTP, without credentials; a kubelet also `/metrics/cadvisor`, `/metrics/resource` and `/metrics/probes`. Left out: no port. */
  readonly metricsPort?: number;
  /** Where `metricsPort` listens. Left out: on all addresses. */
  readonly metricsAddress?: string;
  /** Where a user's service serves its webhooks. Left out: on loopback. */
  readonly address?: string;
  /** A numbered replica beyond it logs the reason, and stays idle and not ready. Left out: every replica starts. */
  readonly replicaLimit?: ReplicaLimit;
  /** The service's own part, as plain data. */
  readonly settings: Settings;
}

export interface ReplicaLimit {
  /** The highest number that starts. Left out: replicas have no numbers, and each logs that there should be only one. */
  readonly count?: number;
  /** Why, and what to do instead. */
  readonly reason: string;
}

/** The configuration cannot be used; the message names the source and the field. */
export class ServiceFileError extends Error {
  override readonly name = 'ServiceFileError';
}

/** One field that a variable or a flag sets. */
export interface Override {
  /** The variable or flag, for messages. Never its value, which may be secret. */
  readonly source: string;
  readonly path: readonly string[];
  readonly text: string;
}

type Fields = Record<string, unknown>;

const variablePrefix = 'ORRERY_SET_';
const textFields = ['cluster', 'instance', 'folder', 'bus.user', 'bus.login', 'bus.password', 'bus.auth.user'];
const logLevels: readonly unknown[] = ['debug', 'info', 'warn', 'error'];

/** For each field, whether it takes a value, and the words for what it takes. */
const rules: Record<keyof ServiceFile<unknown>, readonly [(value: unknown) => boolean, string]> = {
  cluster: [isText, 'text'],
  instance: [isText, 'text'],
  bus: [(bus) => isFields(bus) && Array.isArray(bus.servers), 'an object with a list of servers'],
  accountOwner: [(owner) => isFields(owner) && isText(owner.id) && isText(owner.place), 'an object with id and place'],
  folder: [isText, 'text'],
  logLevel: [(level) => logLevels.includes(level), `one of ${logLevels.join(', ')}`],
  probePort: [isPort, 'a number from 0 to 65535'],
  metricsPort: [isPort, 'a number from 0 to 65535'],
  metricsAddress: [isText, 'text'],
  address: [isText, 'text'],
  replicaLimit: [isFields, 'an object'],
  settings: [isFields, 'an object'],
};

/** `ORRERY_SET_SETTINGS__LEADER_ELECT` sets `settings.leaderElect`. In the order of names, so that a whole object comes before its fields. */
export function overridesOfEnvironment(environment: Readonly<Record<string, string | undefined>>): Override[] {
  const names = Object.keys(environment).filter((name) => name.startsWith(variablePrefix));
  return names.sort().map((source) => ({
    source,
    path: source
      .slice(variablePrefix.length)
      .toLowerCase()
      .split('__')
      .map((word) => word.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase())),
    text: environment[source] ?? '',
  }));
}

/** Reads the value of `--set`: `settings.leaderElect=false`. A dot that belongs to a name is written `\.`. */
export function overrideOfFlag(assignment: string): Override {
  const equals = assignment.indexOf('=');
  if (equals < 0) throw new ServiceFileError('--set takes FIELD=VALUE');
  const field = assignment.slice(0, equals);
  const path = field.split(/(?<!\\)\./).map((name) => name.replaceAll('\\.', '.'));
  return { source: `--set ${field}`, path, text: assignment.slice(equals + 1) };
}

/** A copy of `base` with the overrides, later ones winning. Throws `ServiceFileError`. */
export function withOverrides(base: object, overrides: readonly Override[]): object {
  let file = base as Fields;
  for (const override of overrides) {
    const { source, path } = override;
    if (path.includes('') || !Object.hasOwn(rules, path[0] ?? ''))
      throw new ServiceFileError(
        `${source}: there is no such field; the first name is one of ${Object.keys(rules).join(', ')}`,
      );
    file = withField(file, 0, override);
  }
  return file;
}

/** Checks all but the service's own settings. Throws `ServiceFileError`. */
export function checkServiceFile<Settings>(file: object): ServiceFile<Settings> {
  const fields = Object.fromEntries(Object.entries(file).filter(([, value]) => value !== null));
  for (const field of ['cluster', 'instance', 'folder', 'settings'])
    if (fields[field] === undefined) throw new ServiceFileError(`field ${field} is missing`);
  for (const [field, [takes, wanted]] of Object.entries(rules))
    if (fields[field] !== undefined && !takes(fields[field]))
      throw new ServiceFileError(`field ${field} must be ${wanted}`);
  return fields as unknown as ServiceFile<Settings>;
}

export function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function withField(fields: Fields, depth: number, override: Override): Fields {
  const { source, path, text } = override;
  const name = path[depth] ?? '';
  const present = Object.hasOwn(fields, name) ? fields[name] : undefined;
  if (depth < path.length - 1) {
    if (present !== undefined && !isFields(present)) throw new ServiceFileError(`${source}: ${name} has no fields`);
    return { ...fields, [name]: withField(present ?? {}, depth + 1, override) };
  }
  const { [name]: _, ...others } = fields;
  if (text === 'null') return others;
  if (typeof present === 'string' || textFields.includes(path.join('.'))) return { ...others, [name]: text };
  const value = jsonOrText(text);
  // "no" as text would count as true.
  if (present !== undefined && present !== null && kindOf(value) !== kindOf(present))
    throw new ServiceFileError(`${source}: ${name} takes a JSON ${kindOf(present)}`);
  return { ...others, [name]: value };
}

function jsonOrText(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return /^(true|false)$/i.test(text) ? text.toLowerCase() === 'true' : text;
  }
}

function kindOf(value: unknown): string {
  return Array.isArray(value) ? 'list' : typeof value;
}

function isText(value: unknown): boolean {
  return typeof value === 'string';
}

function isPort(value: unknown): boolean {
  return /^\d+$/.test(String(value)) && typeof value !== 'object' && Number(value) <= 65_535;
}
