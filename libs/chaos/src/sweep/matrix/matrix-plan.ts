import { faultNames } from '../../catalogue/fault-names.ts';
import type { ServiceInstance } from '../../cluster/chaos-cluster.ts';
import { ChaosError } from '../../description/chaos-error.ts';
import type { Matrix } from './matrix-result.ts';

/** The cell in which an experiment runs undisturbed. */
export const noFault = 'none';

/** The columns of the matrix. The catalogue's other faults target pods, or the lists of a client that restarts. */
export const faultGroups = {
  calm: [noFault],
  process: ['kill', 'crash-loop', 'freeze', 'cpu', 'memory', 'clock-skew'],
  messages: ['partition', 'delay', 'lose', 'repeat', 'reorder'],
  'API requests': ['api-error', 'api-conflict', 'api-throttle', 'api-late', 'lost-response'],
  watches: ['stale-cache', 'watch-break', 'watch-expire'],
  disk: ['disk-slow', 'disk-full', 'disk-no-sync', 'disk-corrupt'],
} as const;
export const matrixFaults: readonly string[] = Object.values(faultGroups).flat();

const natsFaults = ['kill', 'crash-loop', 'freeze', 'cpu', 'partition', 'disk-full', 'disk-corrupt'];
/** The built-in services that write to their own disk while they work. */
const diskWriters = ['storage', 'recorder', 'container-runtime', 'volume-provisioner', 'log-collector'];
/** These send requests only when they start, and then watch. */
const watchers = ['dns', 'metrics-server', 'pod-network', 'kube-proxy', 'log-collector'];
/** With fewer, `disk-corrupt` is rejected. */
const copiesMin = 3;

export function isIn(group: keyof typeof faultGroups, fault: string): boolean {
  return faultGroups[group].some((one) => one === fault);
}

/** The columns for names or aliases of the catalogue. Throws `ChaosError` with the choices. */
export function matrixFaultsNamed(spellings: readonly string[]): string[] {
  return spellings.map((spelling) => {
    const name = [spelling, ...faultNames('chaos', spelling)].find((one) => matrixFaults.includes(one));
    if (name !== undefined) return name;
    throw new ChaosError(`a sweep has no fault "${spelling}"; there are ${matrixFaults.join(', ')}`);
  });
}

/** A row for each service of `chosen`. `all` are the cluster's instances, and `operators` the users' services that have reconcilers. */
export function planMatrix(
  chosen: readonly ServiceInstance[],
  all: readonly ServiceInstance[],
  operators: ReadonlySet<string> = new Set(),
): Matrix['rows'] {
  return [...new Map(chosen.map(({ service }) => [service.name, service])).values()].map((service) => {
    const copies = replicasOf(service.name, all).length;
    const applies = (fault: string) =>
      isUsers(service) ? appliesToUsers(fault, operators.has(service.name)) : appliesTo(service, fault, copies);
    return { service: service.name, faults: matrixFaults.filter(applies) };
  });
}

/** The row of `user=NAME` or `userAgent=PATTERN`, whose faults the API server injects. */
export function clientRow(service: string): Matrix['rows'][number] {
  return { service, faults: [...faultGroups['API requests'], ...faultGroups.watches] };
}

/** Only the `wanted` faults, and the rows that have one. */
export function narrowed(rows: Matrix['rows'], isWanted: (service: string, fault: string) => boolean): Matrix['rows'] {
  return rows
    .map(({ service, faults }) => ({ service, faults: faults.filter((fault) => isWanted(service, fault)) }))
    .filter(({ faults }) => faults.length > 0);
}

/** The instances that can take over from each other: neither those of nodes, nor a worker's NATS server. */
export function replicasOf(name: string, all: readonly ServiceInstance[]): ServiceInstance[] {
  return all.filter(({ service, host }) => service.name === name && !service.perNode && host?.isServer !== false);
}

export function isUsers({ streams }: ServiceInstance['service']): boolean {
  return streams !== undefined;
}

function appliesToUsers(fault: string, isOperator: boolean): boolean {
  if (fault === noFault || fault === 'disk-corrupt') return false;
  return isOperator || !(isIn('API requests', fault) || isIn('watches', fault));
}

function appliesTo({ name, user, follows }: ServiceInstance['service'], fault: string, copies: number): boolean {
  if (fault === noFault || fault === 'lost-response') return false;
  if (fault === 'disk-corrupt') return (name === 'storage' || name === 'nats') && copies >= copiesMin;
  if (name === 'nats') return natsFaults.includes(fault) && (fault !== 'partition' || copies > 1);
  if (isIn('API requests', fault)) return user !== undefined && !watchers.includes(name);
  // Storage has the permission to consume the registry log, but only writes it.
  if (isIn('watches', fault)) return follows !== undefined && name !== 'storage';
  // The recorder syncs only when it begins a file.
  if (fault === 'disk-no-sync' && name === 'recorder') return false;
  return !isIn('disk', fault) || diskWriters.includes(name);
}
