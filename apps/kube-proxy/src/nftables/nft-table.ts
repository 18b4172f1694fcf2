import { batchesOf } from '@orrery/packet-filter';
import { Claims } from '../data-plane/claims.ts';
import type { Listing } from './nft-listing.ts';
import { type NftObject, nftSteps } from './nft-steps.ts';
import { clientsPrefix } from './nftables-rules.ts';

/** What a table should hold, and the commands of `nft` that make it so. Each list of commands is one transaction, of at most `linesMax`. */
export class NftTable {
  readonly objects = new Claims<NftObject>(idOf);

  /** `name`: with its family, `ip kube-proxy`. */
  constructor(readonly name: string) {}

  /** Writes what has changed since the last commands. */
  update(linesMax = Number.POSITIVE_INFINITY): string[][] {
    return batchesOf(nftSteps(this.name, this.objects.takeChanges(), linesMax), linesMax);
  }

  /** Replaces whatever is `present`. Dynamic sets stay, so that clients keep their endpoints. */
  rewrite(present: Listing, linesMax: number): string[][] {
    // In several transactions, the table stays in use, and its objects are replaced one by one.
    const [start, kept] = Number.isFinite(linesMax) ? [[], objectsOf(present)] : [this.clearing(present), []];
    const changes = this.objects.takeChanges(kept);
    return batchesOf([[`add table ${this.name}`, ...start], ...nftSteps(this.name, changes, linesMax)], linesMax);
  }

  /** `nft` tells rules in words of its own, so only names and numbers are compared. */
  matches(present: Listing): boolean {
    const wanted = new Map<string, number>();
    for (const object of this.objects.all()) {
      const id = object.kind === 'element' ? `${object.verdict ? 'map' : 'set'} ${object.name}` : idOf(object);
      wanted.set(
        id,
        (wanted.get(id) ?? 0) + (object.kind === 'chain' ? object.rules.length : Number(object.kind === 'element')),
      );
    }
    return (
      wanted.size === present.size &&
      [...present].every(([id, { length }]) => wanted.get(id) === length || this.isDynamic(id))
    );
  }

  private isDynamic(id: string): boolean {
    return 'isDynamic' in (this.objects.get(id) ?? {});
  }

  private clearing(present: Listing): string[] {
    const stale = [...present.keys()].filter((id) => !this.isDynamic(id));
    if (stale.length === present.size) return [`delete table ${this.name}`, `add table ${this.name}`];
    // Maps refer to chains.
    const ordered = [...stale.filter((id) => !id.startsWith('chain')), ...stale.filter((id) => id.startsWith('chain'))];
    return [`flush table ${this.name}`, ...ordered.map((id) => `delete ${id.replace(' ', ` ${this.name} `)}`)];
  }
}

/** Rules and verdicts count as unknown. Only the elements that we write are objects: packets fill the sets of clients. */
function objectsOf(listing: Listing): NftObject[] {
  return [...listing].flatMap(([id, entries]): NftObject[] => {
    const [kind, name = ''] = id.split(' ');
    if (kind === 'chain') return [{ kind, name, rules: ['unknown'] }];
    const keys = name.startsWith(clientsPrefix) ? [] : entries;
    return [
      { kind: kind === 'map' ? 'map' : 'set', name, head: 'unknown' },
      ...keys.map((key) => ({ kind: 'element' as const, name, key, verdict: kind === 'map' ? 'unknown' : undefined })),
    ];
  });
}

function idOf(object: NftObject): string {
  return `${object.kind} ${object.name}${object.kind === 'element' ? ` ${object.key}` : ''}`;
}
