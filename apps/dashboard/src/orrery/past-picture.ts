import type { Lease, Node, Pod } from '@orrery/api/objects';
import type { History, Selection } from '@orrery/history';
import type { PlannedUnit } from '../endpoint/index.ts';
import { foldNodes, takeCensus } from './node-census.ts';
import type { InstanceView, Picture, PictureQuery } from './picture.ts';
import {
  busiest,
  clientsOf,
  mergedFlows,
  nodeOfUser,
  recentWrites,
  serviceOfUser,
  writeFlows,
} from './recent-writes.ts';

/** What the log knows of a moment. `planned` is empty for a recording file. Throws `HistoryError`. */
export async function pastPicture(
  history: History,
  revision: number,
  planned: readonly PlannedUnit[],
  query: PictureQuery,
): Promise<Picture> {
  const read = <T>(selection: Selection) => objectsAt<T>(history, revision, selection);
  const [nodes, pods, leases, writers] = await Promise.all([
    read<Node>({ group: '', resource: 'nodes' }),
    read<Pod>({ group: '', resource: 'pods' }),
    read<Lease>({ group: 'coordination.k8s.io', resource: 'leases', namespace: 'kube-system' }),
    recentWrites(history, revision),
  ]);
  const census = takeCensus(nodes, pods);
  const { drawn, belt } = foldNodes(census, query);
  const writing = writers.users.flatMap(({ user }) => serviceOfUser(user) ?? []);
  const instances = instancesOf(planned, leadersOf(leases), writing);
  const clients = clientsOf(writers);
  const bodyOf = (user: string): string | undefined => {
    const node = nodeOfUser(user);
    if (node) return drawn.some(({ name }) => name === node) ? `node/${node}` : belt && 'belt';
    if (clients.includes(user)) return `client/${user}`;
    const service = serviceOfUser(user);
    const writer = instances.find((one) => one.service === service && one.leader !== false);
    return writer && service !== 'apiserver' ? `instance/${writer.unit}` : undefined;
  };
  const all = writeFlows(writers, () => 'api').map((flow) => ({ ...flow, to: 'storage' }));
  return {
    isLive: false,
    instances,
    nodes: drawn.map((node) => ({ ...node, instances: [] })),
    belt,
    totals: census.totals,
    clients,
    flows: mergedFlows([...writeFlows(writers, bodyOf), ...all]),
    writers: busiest(writers),
    problem: undefined,
  };
}

/** Without those that storage encrypts. */
export async function objectsAt<T>(history: History, revision: number, selection: Selection): Promise<T[]> {
  const decoder = new TextDecoder();
  const versions = await history.objectsAt(revision, selection);
  return versions.flatMap(({ object }) => (object[0] === 0x7b ? [JSON.parse(decoder.decode(object)) as T] : []));
}

/** The holder of each service's Lease; empty where it was released. */
function leadersOf(leases: readonly Lease[]): Map<string, string> {
  const elected = leases.filter(({ metadata }) => /(scheduler|controller-manager)$/.test(metadata.name));
  return new Map(elected.map(({ metadata, spec }) => [metadata.name.replace(/^kube-/, ''), spec.holderIdentity ?? '']));
}

/** The planned instances, and those of which only the log tells. */
function instancesOf(
  planned: readonly PlannedUnit[],
  leaders: ReadonlyMap<string, string>,
  writing: readonly string[],
): InstanceView[] {
  const units = new Map(planned.flatMap((one) => (one.unit === one.instance ? [[one.unit, one.service]] : [])));
  for (const [service, holder] of leaders) if (holder) units.set(holder, service);
  for (const service of ['storage', 'apiserver', ...writing]) {
    if (![...units.values()].includes(service)) units.set(service, service);
  }
  return [...units].map(([unit, service]) => ({
    unit,
    service,
    health: 'unknown',
    leader: leaders.has(service) ? leaders.get(service) === unit : undefined,
    faults: [],
  }));
}
