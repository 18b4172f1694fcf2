import { type ApiObject, CustomResourceDefinition, Namespace, ResourceTable } from '@orrery/api/objects';
import { importRecordOf, isUnknownInImport } from '@orrery/api/simulation';
import { parseTime } from '@orrery/runtime';
import {
  type GroupKind,
  groupKindOf,
  idKey,
  idOf,
  type KindOf,
  kindKey,
  kindOf,
  type ObjectId,
  objectId,
} from '../model/object-id.ts';
import { involvedObjectOf, type ObjectEvent, objectEventOf } from './object-event.ts';
import type { Observations } from './observations.ts';

export interface ClusterState {
  /** Including Events. Those without `kind` or a name are ignored. They are never modified. */
  readonly objects: Iterable<ApiObject>;
  /** Cluster time. */
  readonly nowMs: number;
  /** Whether `objects` has all objects of that kind in that namespace. Default: always. */
  readonly isListed?: ((kind: GroupKind, namespace: string) => boolean) | undefined;
  readonly observations?: Observations | undefined;
}

/** A cluster at one moment, indexed so that no lookup scans it. */
export class ClusterView {
  readonly nowMs: number;
  readonly observations: Observations;
  /** A copy of another cluster, in which that one's operators do not run. */
  readonly isImported: boolean;
  private readonly covers: (kind: GroupKind, namespace: string) => boolean;
  private readonly byId = new Map<string, ApiObject>();
  /** By kind, and by kind and namespace. */
  private readonly lists = new Map<string, ApiObject[]>();
  private readonly byOwnerUid = new Map<string, ApiObject[]>();
  /** By kind, namespace and name: upstream's kubelet gives its Node no `apiVersion`. */
  private readonly eventsByObject = new Map<string, ApiObject[]>();
  private readonly memos = new Map<unknown, unknown>();

  constructor({ objects, nowMs, observations = {}, isListed = () => true }: ClusterState) {
    this.nowMs = nowMs;
    this.observations = observations;
    for (const object of objects) {
      if (typeof object?.kind === 'string' && typeof object.metadata?.name === 'string') this.add(object);
    }
    const record = importRecordOf(this.get(Namespace, '', 'kube-system'));
    this.isImported = record !== undefined;
    this.covers = (kind, namespace) => isListed(kind, namespace) && !isUnknownInImport(record, kind.kind, namespace);
  }

  /** All but Events. */
  all(): Iterable<ApiObject> {
    return this.byId.values();
  }

  find(id: ObjectId): ApiObject | undefined {
    return this.byId.get(idKey(id));
  }

  get<T extends ApiObject = ApiObject>(kind: KindOf<T>, namespace: string | undefined, name: string): T | undefined {
    return this.find(objectId(kind, namespace, name)) as T | undefined;
  }

  /** Whether the absence of an object of that kind proves something. */
  isListed(kind: KindOf, namespace = ''): boolean {
    return this.covers(kindOf(kind), namespace);
  }

  /** The plural of a built-in kind, or of one whose CRD is in the view. */
  resourceOf({ group, kind }: GroupKind): string | undefined {
    const builtIn = ResourceTable.ofAnyVersion()
      .all()
      .find((row) => row.group === group && row.kind === kind);
    const defines = ({ spec }: CustomResourceDefinition) => spec?.group === group && spec.names?.kind === kind;
    return builtIn?.resource ?? this.list(CustomResourceDefinition).find(defines)?.spec.names.plural;
  }

  /** Known not to exist. An object of a kind that could not be listed is neither found nor missing. */
  isMissing(id: ObjectId): boolean {
    return !this.find(id) && this.isListed(id, id.namespace);
  }

  /** Default: in all namespaces. */
  list<T extends ApiObject = ApiObject>(kind: KindOf<T>, namespace?: string): readonly T[] {
    return (this.lists.get(namespace ? `${kindKey(kind)}/${namespace}` : kindKey(kind)) ?? []) as T[];
  }

  /** The objects with an owner reference to it. A namespaced owner has none in other namespaces, even if a copy there names its uid. */
  dependents<T extends ApiObject = ApiObject>(owner: ApiObject, kind?: KindOf<T>): readonly T[] {
    const { uid = '', namespace } = owner.metadata;
    const all = (this.byOwnerUid.get(uid) ?? []).filter(
      (one) => !namespace || one.metadata.namespace === namespace,
    ) as T[];
    return kind ? all.filter((one) => one.kind === kindOf(kind).kind && groupKindOf(one).group === kind.group) : all;
  }

  controllerOf(object: ApiObject): ApiObject | undefined {
    const reference = ownerReferencesOf(object).find(({ controller }) => controller);
    if (!reference) return undefined;
    const kind = groupKindOf(reference);
    const owner = this.get(kind, object.metadata.namespace, reference.name) ?? this.get(kind, '', reference.name);
    return owner?.metadata.uid === reference.uid ? owner : undefined;
  }

  /** Newest first, without those of an earlier object of that name. An Event may be outdated: let the status decide, and the Event explain. */
  events(object: ApiObject): readonly ObjectEvent[] {
    const { name, uid } = object.metadata;
    return this.eventsAbout(idOf(object)).filter(
      (event) => event.uid === '' || event.uid === uid || event.uid === name,
    );
  }

  /** Newest first, of all objects that have had that name. */
  eventsAbout({ kind, namespace, name }: ObjectId): readonly ObjectEvent[] {
    return (this.eventsByObject.get(`${kind}/${namespace}/${name}`) ?? [])
      .map(objectEventOf)
      .reverse()
      .sort((one, other) => other.timeMs - one.timeMs);
  }

  /** The time since a timestamp; 0 if it is absent, invalid or in the future. */
  ageMs(timestamp: string | null | undefined): number {
    return Math.max(0, this.nowMs - (parseTime(timestamp ?? '') ?? this.nowMs));
  }

  /** The result of `build`, computed once for this view. It is for the indexes of rules; the function is the key. */
  memo<T>(build: (view: ClusterView) => T): T {
    if (!this.memos.has(build)) this.memos.set(build, build(this));
    return this.memos.get(build) as T;
  }

  private add(object: ApiObject): void {
    const id = idOf(object);
    if (id.kind === 'Event' && (id.group === '' || id.group === 'events.k8s.io')) {
      const { kind, namespace, name } = involvedObjectOf(object);
      this.eventsByObject.getOrInsert(`${kind}/${namespace ?? ''}/${name}`, []).push(object);
      return;
    }
    const key = idKey(id);
    if (this.byId.has(key)) return;
    this.byId.set(key, object);
    this.lists.getOrInsert(kindKey(id), []).push(object);
    if (id.namespace !== '') this.lists.getOrInsert(`${kindKey(id)}/${id.namespace}`, []).push(object);
    for (const { uid } of ownerReferencesOf(object)) this.byOwnerUid.getOrInsert(uid, []).push(object);
  }
}

function ownerReferencesOf({ metadata: { ownerReferences } }: ApiObject) {
  return Array.isArray(ownerReferences) ? ownerReferences.filter((reference) => reference?.uid) : [];
}
