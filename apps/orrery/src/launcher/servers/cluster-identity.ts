import { isDeepStrictEqual } from 'node:util';
import { clusterIdOf, type ServerList } from '../../data-directory/server-list.ts';

/** More changes than the lost servers can have made without the survivor. */
const generationJump = 1_000;

export function isSameCluster(a: ServerList, b: ServerList): boolean {
  return clusterIdOf(a) === clusterIdOf(b);
}

/** Of this cluster. Lists of another are ignored, whatever their generation. */
export function newestOf(own: ServerList, others: readonly ServerList[]): ServerList {
  const isNewer = (list: ServerList, than: ServerList) => isSameCluster(list, own) && list.generation > than.generation;
  return others.reduce((newest, list) => (isNewer(list, newest) ? list : newest), own);
}

/** A new cluster, of one server. */
export function afterReset(list: ServerList, number: number, newId: string): ServerList {
  return {
    ...list,
    generation: list.generation + generationJump,
    clusterId: newId,
    formerIds: [...(list.formerIds ?? []), clusterIdOf(list) ?? ''],
    servers: list.servers.filter((server) => server.number === number).map((own) => ({ ...own, state: 'member' })),
  };
}

/**
 * The list of a cluster that a reset has made of this one, unless a majority of this one still runs. `others` are the lists of the other servers that respond.
 * Lost servers must not form a quorum again behind the survivor's back, and a reset by mistake must not stop a working cluster.
 */
export function successorOf(own: ServerList, others: readonly ServerList[]): ServerList | undefined {
  const running = 1 + others.filter((list) => isSameCluster(list, own)).length;
  if (running > own.servers.length / 2) return undefined;
  return others.find(({ formerIds }) => formerIds?.includes(clusterIdOf(own) ?? ''));
}

/** What a server's own storage is to have. A stored list of another cluster is from a backup, and a server that has always been alone may have moved. */
export function reconciled(own: ServerList, stored: ServerList | undefined): ServerList {
  if (!stored || stored.generation < own.generation) return own;
  if (own.lastNumber > 1 && isSameCluster(own, stored)) return stored.generation > own.generation ? stored : own;
  const same = { ...own, generation: stored.generation };
  return isDeepStrictEqual(same, stored) ? stored : { ...own, generation: stored.generation + 1 };
}
