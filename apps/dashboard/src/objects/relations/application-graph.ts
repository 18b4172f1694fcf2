import { isSystemNamespace } from '../../system/system-objects.ts';
import type { OwnerSource } from '../owners/find-owners.ts';
import type { Member } from '../owners/owner-tree.ts';
import { type GraphLayout, layOut } from './graph-layout.ts';
import { graphColumns, NamespaceGraph } from './namespace-graph.ts';

export interface ApplicationGraph {
  readonly namespaces: readonly (GraphLayout & { readonly namespace: string })[];
  /** Workloads, Services and Ingresses beyond the limit. */
  readonly omitted: number;
  /** Kinds that could not be listed. */
  readonly unreadable: readonly string[];
  /** The user may list none of the kinds here. */
  readonly isForbidden: boolean;
}

const nodesMax = 300;

/**
 * Ingresses, Services, workloads and what they mount or read. The result gives the graph as it is at each call, once it is loaded.
 * `marked` has the keys of the nodes that the diagnosis marks, which come first like those with a failed status.
 */
export async function applicationGraph(
  wanted: string,
  source: Pick<OwnerSource, 'kinds' | 'rows'>,
  marked: readonly string[] = [],
) {
  const markedKeys = new Set(marked);
  const kinds = (await source.kinds()).filter(({ id }) => graphColumns.flat().includes(id));
  const stores = await Promise.all(kinds.map(({ id }) => source.rows(id, wanted)));
  return (): ApplicationGraph | undefined => {
    if (stores.some(({ loading }) => loading)) return undefined;
    const members = stores
      .flatMap((store) => Array.from(store.all(), (row): Member => ({ kind: store.printer.kind, row })))
      .filter(({ row }) => !row.isSystem || isSystemNamespace(wanted));
    const graphs = [...Map.groupBy(members, ({ row }) => row.namespace)]
      .map(([namespace, inside]) => new NamespaceGraph(namespace, inside, stores, markedKeys))
      .filter(({ starts }) => starts.length > 0)
      .sort((a, b) => Number(b.isFailing) - Number(a.isFailing) || a.namespace.localeCompare(b.namespace));
    let room = nodesMax;
    const layouts = graphs.map((graph) => {
      const layout = layOut(graph, room);
      room -= layout.nodes.length;
      return { namespace: graph.namespace, ...layout };
    });
    return {
      namespaces: layouts.filter(({ nodes }) => nodes.length > 0),
      omitted: layouts.reduce((sum, { omitted }) => sum + omitted, 0),
      unreadable: stores.filter(({ problem }) => problem).map(({ printer }) => printer.kind.resource),
      isForbidden: stores.every(({ problem }) => problem?.reason === 'forbidden'),
    };
  };
}
