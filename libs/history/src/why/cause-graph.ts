import type { Cause, Change, History } from '../history.ts';
import { objectOf } from '../mask-secrets.ts';

/** A way from a write back to an earlier one. */
export interface Link {
  readonly change: Change;
  /** `trigger`: that change started the run. `subject`: it wrote the version of the object that the run was for. */
  readonly kind: 'trigger' | 'subject';
}

/** A controller that also runs in kube-system's service accounts declares itself, so these are the components that do not. */
const componentUser = /^system:(?!admin$|serviceaccount:)/;

/** Did a person or a client ask for this, with no known earlier write behind it? */
export function isUserRequest(cause: Cause | undefined): boolean {
  return cause !== undefined && cause.controller === '' && !cause.inferred && !componentUser.test(cause.user);
}

/** The recorded writes, linked by their causes. Links only lead to lower revisions. */
export class CauseGraph {
  private readonly read = new Map<number, Change | undefined>();
  /** Some write names one that is not recorded. */
  hasMissedWrites = false;

  constructor(private readonly history: History) {}

  get size(): number {
    return this.read.size;
  }

  /** Triggers first, the newest one first. */
  async linksOf(change: Change): Promise<Link[]> {
    const { cause, revision } = change;
    if (cause === undefined) return [];
    const earlier = (revisions: readonly number[]) =>
      this.changes(revisions.filter((one) => one > 0 && one < revision));
    const triggers = await earlier(cause.triggers.toSorted((one, other) => other - one));
    // Whoever last wrote a Node has little to do with what becomes of it.
    const subjects = (await earlier([cause.subject])).filter(
      ({ group, resource }) => group !== '' || resource !== 'nodes',
    );
    return [
      ...(cause.inferred ? likeliest(change, triggers) : triggers).map((one) => ({
        change: one,
        kind: 'trigger' as const,
      })),
      ...subjects.map((one) => ({ change: one, kind: 'subject' as const })),
    ];
  }

  private async changes(revisions: readonly number[]): Promise<Change[]> {
    const found: Change[] = [];
    for (const revision of revisions) {
      if (!this.read.has(revision)) this.read.set(revision, await this.history.changeAt(revision));
      const change = this.read.get(revision);
      if (change) found.push(change);
      else this.hasMissedWrites = true;
    }
    return found;
  }
}

/** Of the watch events last sent to a client: those about the written object or its owners, or else the last one. */
function likeliest(written: Change, events: readonly Change[]): Change[] {
  const metadata = objectOf(written)?.metadata;
  const uids = new Set([metadata?.uid, ...(metadata?.ownerReferences ?? []).map(({ uid }) => uid)]);
  const related = events.filter((event) => metadata && uids.has(objectOf(event)?.metadata.uid));
  return related.length > 0 ? related : events.slice(0, 1);
}
