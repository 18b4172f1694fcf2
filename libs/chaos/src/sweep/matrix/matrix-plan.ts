import { faultNames } from '../../catalogue/fault-names.ts';
import type { ServiceInstance } from '../../cluster/chaos-cluster.ts';
import { ChaosError } from '../../description/chaos-error.ts';
import type { Matrix } from './matrix-result.ts';

/** The columns of the matrix. The catalogue's other faults target pods or API clients, and no instance. */
export const faultGroups = {
  process: ['kill', 'crash-loop', 'freeze', 'cpu', 'memory', 'clock-skew'],
  messages: ['partition', 'delay', 'lose', 'repeat', 'reorder'],
  'API requests': ['api-error', 'api-conflict', 'api-throttle', 'api-late'],
  watches: ['stale-cache', 'watch-break', 'watch-expire'],
  disk: ['disk-slow', 'disk-full', 'disk-no-sync', 'disk-corrupt'],
} as const;
export const matrixFaults: readonly string[] = Object.values(faultGroups).flat();

const natsFaults = ['kill', 'crash-loop', 'freeze', 'cpu', 'partition', 'disk-full', 'disk-corrupt'];
/** The built-in services that write to their own disk while they run. */
const diskWriters = ['storage', 'recorder', 'container-runtime', 'kubelet', 'volume-provisioner', 'log-collector'];
/** With fewer, `disk-corrupt` is rejected. */
const copiesMin = 3;

/** The columns for names or aliases of the catalogue. Throws `ChaosError` with the choices. */
export function matrixFaultsNamed(spellings: readonly string[]): string[] {
  return spellings.map((spelling) => {
    const name = faultNames('chaos', spelling).find((one) => matrixFaults.includes(one));
    if (name !== undefined) return name;
    throw new ChaosError(`a sweep has no fault "${spelling}"; there are ${matrixFaults.join(', ')}`);
  });
}

/** A row for each service of `chosen` to which one of the `wanted` faults applies. `all` are the cluster's instances. */
export function planMatrix(
  chosen: readonly ServiceInstance[],
  all: readonly ServiceInstance[],
  wanted = matrixFaults,
): Matrix['rows'] {
  return [...new Map(chosen.map(({ service }) => [service.name, service])).values()]
    .map((service) => {
      const copies = replicasOf(service.name, all).length;
      const applies = (fault: string) => wanted.includes(fault) && appliesTo(service, fault, copies);
      return { service: service.name, faults: matrixFaults.filter(applies) };
    })
    .filter(({ faults }) => faults.length > 0);
}

/** The instances that can take over from each other: neither those of nodes, nor a worker's NATS server. */
export function replicasOf(name: string, all: readonly ServiceInstance[]): ServiceInstance[] {
  return all.filter(({ service, host }) => service.name === name && !service.perNode && host?.isServer !== false);
}

function appliesTo(service: ServiceInstance['service'], fault: string, copies: number): boolean {
  const { name, user, follows, streams } = service;
  const isIn = (group: keyof typeof faultGroups) => faultGroups[group].some((one) => one === fault);
  // The code of a user's service is not loaded, so what it uses is unknown.
  const isUsers = streams !== undefined;
  if (fault === 'disk-corrupt') return (name === 'storage' || name === 'nats') && copies >= copiesMin;
  if (name === 'nats') return natsFaults.includes(fault) && (fault !== 'partition' || copies > 1);
  if (isIn('API requests')) return isUsers || user !== undefined;
  // Storage has the permission to consume the registry log, but only writes it.
  if (isIn('watches')) return isUsers || (follows !== undefined && name !== 'storage');
  return !isIn('disk') || isUsers || diskWriters.includes(name);
}
