import type { Member } from '../owners/owner-tree.ts';
import type { ObjectAddress, Tone } from '../protocol.ts';
import { type Reference, selects, workloadKinds } from '../rows/relations-of.ts';
import { type Row, rowKey } from '../rows/row.ts';
import type { RowStore } from '../rows/row-store.ts';
import { nodeKey } from './node-key.ts';

/** The kinds of each column. Edges lead from one column to the next. */
export const graphColumns: readonly (readonly string[])[] = [
  ['ingresses.networking.k8s.io'],
  ['services'],
  workloadKinds,
  ['configmaps', 'secrets', 'persistentvolumeclaims'],
];

export interface GraphNode extends ObjectAddress {
  readonly key: string;
  readonly kindName: string;
  readonly column: number;
  readonly tone: Tone;
  readonly status: string;
  /** It is referred to, and known not to exist. The reference may be optional. */
  readonly isMissing: boolean;
}

/** Pod, ReplicaSet, Deployment. */
const ownersMax = 2;

/** Which objects of one namespace lead to which. Edges are found on demand, so only for what is shown. */
export class NamespaceGraph {
  /** What is shown even if nothing leads to it: what leads to a failure first, and then by column. */
  readonly starts: readonly Reference[];
  readonly isFailing: boolean;
  private readonly workloads: readonly Member[];
  private readonly failingWorkloads: readonly Member[];
  private byUid: Map<string, Member> | undefined;

  constructor(
    readonly namespace: string,
    private readonly members: readonly Member[],
    private readonly stores: readonly RowStore[],
    private readonly marked: ReadonlySet<string>,
  ) {
    const byName = (a: Member, b: Member) => (a.row.name < b.row.name ? -1 : 1);
    const inColumn = (column: number) => members.filter(({ kind }) => columnOf(kind.id) === column).sort(byName);
    this.workloads = members.filter(({ row }) => row.relations?.podLabels).sort(byName);
    this.failingWorkloads = this.workloads.filter((workload) => this.leadsToFailure(referenceOf(workload)));
    this.starts = this.failingFirst([...inColumn(0), ...inColumn(1), ...this.workloads].map(referenceOf));
    this.isFailing = this.starts[0] !== undefined && this.leadsToFailure(this.starts[0]);
  }

  nodeOf(reference: Reference): GraphNode {
    const [store, row] = [this.storeOf(reference), this.rowOf(reference)];
    const isMissing = store !== undefined && !store.problem && !row;
    const { tone = 'none', status = isMissing ? 'not found' : 'not readable' } = row ?? {};
    const kindName = store?.printer.kind.kind ?? reference.kind;
    return {
      ...reference,
      key: nodeKey({
        group: store?.printer.kind.group ?? '',
        kind: kindName,
        namespace: this.namespace,
        name: reference.name,
      }),
      namespace: this.namespace,
      kindName,
      column: columnOf(reference.kind),
      tone,
      status,
      isMissing,
    };
  }

  targetsOf(reference: Reference): readonly Reference[] {
    const { selector, uses = [], claimPrefixes = [] } = this.rowOf(reference)?.relations ?? {};
    if (selector) return this.failingFirst(this.selected(selector).map(referenceOf));
    const claims = claimPrefixes.flatMap((prefix) =>
      this.members.filter(
        ({ kind, row }) => kind.id === 'persistentvolumeclaims' && row.name.replace(/\d+$/, '') === prefix,
      ),
    );
    return this.failingFirst([...uses, ...claims.map(referenceOf)]);
  }

  private failingFirst(references: readonly Reference[]): Reference[] {
    const failing = references.filter((reference) => this.leadsToFailure(reference));
    return [...new Set([...failing, ...references])];
  }

  /** This runs for every start, so a Service is compared only with the workloads that fail. */
  private leadsToFailure(reference: Reference): boolean {
    const { key, tone } = this.nodeOf(reference);
    if (tone === 'bad' || this.marked.has(key)) return true;
    const { selector, uses = [] } = this.rowOf(reference)?.relations ?? {};
    if (selector) return this.failingWorkloads.some(({ row }) => selects(selector, row.relations?.podLabels));
    return uses.some((used) => this.leadsToFailure(used));
  }

  /** Pods may have labels that their template lacks, such as a StatefulSet's pod names or a database's role. */
  private selected(selector: Readonly<Record<string, string>>): Member[] {
    const byTemplate = this.workloads.filter(({ row }) => selects(selector, row.relations?.podLabels));
    if (byTemplate.length > 0) return byTemplate;
    const pods = this.members.filter(({ kind, row }) => kind.id === 'pods' && selects(selector, row.labels));
    return [...new Set(pods.map((pod) => this.workloadOf(pod)))];
  }

  private workloadOf(member: Member, depth = 0): Member {
    if (member.row.relations?.podLabels || depth === ownersMax) return member;
    this.byUid ??= new Map(this.members.map((each) => [each.row.uid, each]));
    const owner = this.byUid.get(member.row.owners[0] ?? '');
    return owner && workloadKinds.includes(owner.kind.id) ? this.workloadOf(owner, depth + 1) : member;
  }

  private rowOf(reference: Reference): Row | undefined {
    return this.storeOf(reference)?.get(rowKey({ namespace: this.namespace, name: reference.name }));
  }

  private storeOf({ kind }: Reference): RowStore | undefined {
    return this.stores.find(({ printer }) => printer.kind.id === kind);
  }
}

function columnOf(kindId: string): number {
  return graphColumns.findIndex((kinds) => kinds.includes(kindId));
}

function referenceOf({ kind, row }: Member): Reference {
  return { kind: kind.id, name: row.name };
}
