import type { Kind, OwnerFold, OwnerNode } from '../protocol.ts';
import type { Row } from '../rows/row.ts';
import type { RowStore } from '../rows/row-store.ts';

export interface Member {
  readonly kind: Kind;
  readonly row: Row;
}

/** Beyond it, all siblings are folded, even those that own something. */
const nodesMax = 300;
/** More equal siblings than this are folded. */
const unfoldedMax = 3;
const foldMembersMax = 50;
const foldsMax = 20;

/** The tree below the last of `line`, which leads from an object up through its owners. The objects of `line` are never folded. */
export function ownerTree(line: readonly Member[], stores: readonly RowStore[]): OwnerNode | undefined {
  /** Owner references may form cycles. */
  const seen = new Set<string>();
  const ownedBy = (uid: string): Member[] =>
    stores.flatMap((store) => Array.from(store.ownedBy(uid), (row) => ({ kind: store.printer.kind, row })));
  const isOwner = ({ row }: Member) => stores.some((store) => !store.ownedBy(row.uid)[Symbol.iterator]().next().done);

  const nodeOf = ({ kind, row }: Member): OwnerNode => {
    seen.add(row.uid);
    const next = line[line.findIndex((member) => member.row.uid === row.uid) - 1];
    const others = ownedBy(row.uid).filter((each) => !seen.has(each.row.uid) && each.row.uid !== next?.row.uid);
    others.sort((a, b) => (a.row.key < b.row.key ? -1 : 1));
    const children = next && !seen.has(next.row.uid) ? [nodeOf(next)] : [];
    const folds: OwnerFold[] = [];
    for (const equal of Map.groupBy(others, (each) => `${each.kind.id} ${each.row.status}`).values()) {
      const folded: Member[] = [];
      for (const member of equal) {
        const isShown = seen.size < nodesMax && (equal.length <= unfoldedMax || isOwner(member));
        if (isShown) children.push(nodeOf(member));
        else folded.push(member);
      }
      if (folded[0] && folds.length < foldsMax) folds.push(foldOf(folded[0], folded));
    }
    children.sort((a, b) => a.kindName.localeCompare(b.kindName) || a.name.localeCompare(b.name));
    const { namespace, name, tone, status } = row;
    return { kind: kind.id, kindName: kind.kind, namespace, name, tone, status, children, folds };
  };

  const root = line.at(-1);
  return root && nodeOf(root);
}

function foldOf({ kind, row: { tone, status } }: Member, all: readonly Member[]): OwnerFold {
  const members = all
    .slice(0, foldMembersMax)
    .map(({ row }) => ({ kind: kind.id, namespace: row.namespace, name: row.name }));
  return { kind: kind.id, kindName: kind.kind, tone, status, count: all.length, members };
}
