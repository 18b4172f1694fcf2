import { isRoutine } from '../diff.ts';
import { type Cause, type Change, type History, refOf } from '../history.ts';
import { objectOf } from '../mask-secrets.ts';

/** Kubernetes' own users. A service account may be anybody's. */
const componentUser = /^system:(?!admin$|serviceaccount:)/;

/** Did a person or a client ask for this, with no known earlier write behind it? */
export function isUserRequest(cause: Cause | undefined): boolean {
  return cause !== undefined && cause.controller === '' && !cause.inferred && !componentUser.test(cause.user);
}

/** Made by storage or by one of Kubernetes' own components, and not by a person or an operator. */
export function isComponentWrite(cause: Cause | undefined): boolean {
  if (cause === undefined || componentUser.test(cause.user)) return true;
  // The controller manager's accounts. An operator that is installed beside them does not name a controller.
  return cause.user.startsWith('system:serviceaccount:kube-system:') && cause.controller !== '';
}

/** A write of a restore, a fork or an import. */
export function isRestoreWrite(cause: Cause | undefined): boolean {
  return cause?.verb === 'restore';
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

  /** The changes that started the write's run, the newest first. */
  async triggersOf(change: Change): Promise<Change[]> {
    const { triggers = [], inferred = false } = change.cause ?? {};
    const found = await this.earlier(
      change,
      triggers.toSorted((one, other) => other - one),
    );
    return inferred ? likeliest(change, found) : found;
  }

  /** What the write built on: its subject, and the version that it replaced. Whoever last wrote a Node or a Lease has little to do with what follows. */
  async basesOf(change: Change): Promise<Change[]> {
    const isTelling = ({ group, resource }: Change) =>
      !isRoutine({ group, resource }) && (group !== '' || resource !== 'nodes');
    const query = { ...refOf(change), upTo: change.revision - 1, limit: 1, newestFirst: true };
    const replaced = change.type !== 'ADDED' && isTelling(change) ? await this.history.changes(query) : [];
    for (const one of replaced) this.read.set(one.revision, one);
    const subjects = await this.earlier(change, [change.cause?.subject ?? 0]);
    return [...subjects.filter(isTelling), ...replaced];
  }

  private async earlier(later: Change, revisions: readonly number[]): Promise<Change[]> {
    const found: Change[] = [];
    for (const revision of revisions.filter((one) => one > 0 && one < later.revision)) {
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
