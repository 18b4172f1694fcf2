import type { Milliseconds } from '@orrery/runtime';
import type { Change, History } from '../history.ts';
import { type Operation, replacesObjects } from '../operation.ts';
import { isRestoreWrite, isUserRequest } from './cause-graph.ts';
import { changedFields } from './last-write.ts';

/** A killed container restarts, and a node recovers, after the fault is over. */
const aftermathMs: Milliseconds = 60_000;
/** More than an API server writes when it starts. */
const bootstrapWritesMax = 500;
const nodeHealth = /^(spec\.taints|status\.conditions\[\w+\]\.status)/;

/** Finds the operations behind the writes of one answer. Writes do not name them: they are matched by revision, and faults by target and time. */
export class OperationCauses {
  private readonly byRevision = new Map<number, Operation>();
  private readonly named = new Set<Operation>();

  constructor(
    private readonly history: History,
    private readonly operations: readonly Operation[],
  ) {}

  /** The chain from the first write of the newest operation that caused one; what came before only tells how the object came to be. */
  async shortened(chain: readonly Change[]): Promise<Change[]> {
    const [first] = chain;
    let [from, newest]: [number, Operation?] = [0];
    for (const [at, change] of chain.entries()) {
      const operation = await this.behind(change);
      // A request that was made during a fault is the better explanation of what follows it.
      const isOutdated = at > 0 && first !== undefined && isRequestAfter(first, operation);
      if (operation && !isOutdated && operation.id > (newest?.id ?? '')) [from, newest] = [at, operation];
    }
    const rest = chain.slice(from);
    if (newest && rest[0]) this.byRevision.set(rest[0].revision, newest);
    return rest;
  }

  /** Did an operation cause the first write of a chain from `shortened`? */
  begins(chain: readonly Change[]): boolean {
    return this.byRevision.has(chain[0]?.revision ?? 0);
  }

  /** The operation to show before the writes of a step: their cause, or the advance that let their time come. Each is given once. */
  take(run: readonly Change[]): Operation | undefined {
    const change = run.at(-1) as Change;
    const advance = isUserRequest(change.cause) ? undefined : this.during('advance', change).at(-1);
    const operation = this.byRevision.get(run[0]?.revision ?? 0) ?? advance;
    if (operation === undefined || this.named.has(operation)) return undefined;
    this.named.add(operation);
    return operation;
  }

  private async behind(change: Change): Promise<Operation | undefined> {
    const { cause, revision, resource, namespace, name } = change;
    if (isRestoreWrite(cause)) {
      const newest = this.operations.findLast((one) => replacesObjects(one) && one.start.revision < revision);
      return newest && contains(newest, revision) ? newest : undefined;
    }
    if (!isUserRequest(cause)) return (await this.upgradeBehind(change)) ?? this.faultBehind(change);
    const isRemoval = cause?.verb === 'delete' || cause?.subresource === 'eviction';
    const removes = (fault: Operation) => isRemoval && !fault.durationMs && targetsPod(fault, change);
    const place = resource === 'namespaces' ? name : namespace;
    return (
      this.during('fault', change).findLast(removes) ??
      this.during('experiment', change).findLast(({ targets }) => targets?.includes(place))
    );
  }

  private async faultBehind(change: Change): Promise<Operation | undefined> {
    const fault = this.operations.findLast(
      (one) => one.kind === 'fault' && (targetsPod(one, change) || targetsNode(one, change)) && this.lasts(one, change),
    );
    if (fault === undefined || change.type === 'ADDED') return undefined;
    if (change.resource === 'pods') return fault;
    return (await changedFields(this.history, change)).some(({ path }) => nodeHealth.test(path)) ? fault : undefined;
  }

  private lasts({ id, start, end, durationMs = 0, strikes }: Operation, { revision, timeMs }: Change): boolean {
    const isUndone = this.operations.some(
      (one) => replacesObjects(one) && one.id > id && one.start.revision < revision,
    );
    const untilMs = (end?.timeMs ?? start.timeMs + durationMs) + aftermathMs;
    return strikes !== 0 && !isUndone && revision > start.revision && timeMs <= untilMs;
  }

  /** It is recorded when the new API servers have written their defaults, and before the kubelets report their version. */
  private async upgradeBehind(change: Change): Promise<Operation | undefined> {
    const upgrades = this.operations.filter(({ kind }) => kind === 'upgrade');
    if (change.resource === 'nodes' && upgrades.length > 0) {
      const fields = await changedFields(this.history, change);
      const version = fields.find(({ path }) => path === 'status.nodeInfo.kubeletVersion')?.after;
      return upgrades.find(({ versions }) => String(version).startsWith(`v${versions?.to}.`));
    }
    const isOwn = ({ cause }: Change) => cause?.user === 'system:apiserver';
    const next = upgrades.find(({ start }) => start.revision >= change.revision);
    if (!next || !isOwn(change) || next.start.revision - change.revision > bootstrapWritesMax) return undefined;
    const query = { after: change.revision, upTo: next.start.revision, limit: bootstrapWritesMax };
    return (await this.history.changes(query)).every(isOwn) ? next : undefined;
  }

  /** An advance or a fault without an end may have been killed long ago. */
  private during(kind: Operation['kind'], { revision }: Change): Operation[] {
    return this.operations.filter(
      (one) => one.kind === kind && contains(one, revision) && (one.end !== undefined || kind === 'experiment'),
    );
  }
}

function contains({ start, end }: Operation, revision: number): boolean {
  return start.revision < revision && revision <= (end?.revision ?? revision);
}

function isRequestAfter({ cause, revision }: Change, operation: Operation | undefined): boolean {
  return isUserRequest(cause) && revision > (operation?.start.revision ?? 0);
}

function targetsPod({ targets = [] }: Operation, { group, resource, namespace, name }: Change): boolean {
  return group === '' && resource === 'pods' && targets.includes(`${namespace}/${name}`);
}

function targetsNode({ targets = [] }: Operation, { group, resource, name }: Change): boolean {
  const units = [`kubelet-${name}`, `container-runtime-${name}`];
  return group === '' && resource === 'nodes' && units.some((unit) => targets.includes(unit));
}
