import type { ApiObject } from '@orrery/api/objects';
import type { Milliseconds } from '@orrery/runtime';
import { outcomeOf } from '../problem.ts';
import type { Kind, ObjectAddress, OwnerTree } from '../protocol.ts';
import type { RowStore } from '../rows/row-store.ts';
import { commonKinds, printerOf } from '../sources/kinds.ts';
import { type Member, ownerTree } from './owner-tree.ts';

/** The present, or a revision. */
export interface OwnerSource {
  readonly nowMs: Milliseconds;
  kinds(): Promise<Kind[]>;
  get(kind: Kind, namespace: string, name: string): Promise<ApiObject | undefined>;
  rows(kindId: string, namespace: string): Promise<RowStore>;
}

const ownersMax = 10;

/** The result gives the tree as it is at each call. */
export async function findOwners(address: ObjectAddress, source: OwnerSource): Promise<() => OwnerTree> {
  const kinds = await source.kinds();
  const line = await ownersOf(source, kinds, address);
  const common = commonKinds(kinds);
  const searched = common.searched.filter(
    ({ namespaced }) => line.length > 0 && (namespaced || address.namespace === ''),
  );
  const found = await Promise.all(searched.map(({ id }) => outcomeOf(() => source.rows(id, address.namespace))));
  const stores = found.flatMap((outcome) => (outcome.problem ? [] : outcome.value));
  const isUnreadable = (_: Kind, index: number) => {
    const outcome = found[index];
    return outcome?.problem ?? outcome?.value.problem;
  };
  const current = ({ kind, row }: Member): Member => {
    const newer = stores.find(({ printer }) => printer.kind.id === kind.id)?.get(row.key);
    return { kind, row: newer ?? row };
  };
  return () => ({
    root: ownerTree(line.map(current), stores),
    loading: stores.some(({ loading }) => loading),
    unreadable: [...searched.filter(isUnreadable), ...common.skipped].map(({ id }) => id),
  });
}

/** The object, its controller, that one's controller, and so on, as far as they exist and may be read. */
async function ownersOf(source: OwnerSource, kinds: readonly Kind[], address: ObjectAddress): Promise<Member[]> {
  const line: Member[] = [];
  let kind = kinds.find(({ id }) => id === address.kind);
  let wanted: { readonly name: string; readonly uid?: string } = address;
  while (kind && line.length <= ownersMax) {
    const [asked, { name, uid }] = [kind, wanted];
    const found = await outcomeOf(() => source.get(asked, asked.namespaced ? address.namespace : '', name));
    const object: ApiObject | undefined = found.problem ? undefined : found.value;
    if (!object || (uid !== undefined && uid !== object.metadata.uid)) break;
    line.push({ kind, row: (await printerOf(kind)).row(object, source.nowMs) });
    const owners = object.metadata.ownerReferences ?? [];
    const owner = owners.find(({ controller }) => controller) ?? owners[0];
    if (!owner || line.some(({ row }) => row.uid === owner.uid)) break;
    const group = owner.apiVersion.includes('/') ? owner.apiVersion.split('/')[0] : '';
    kind = kinds.find((each) => each.group === group && each.kind === owner.kind);
    wanted = owner;
  }
  return line;
}
