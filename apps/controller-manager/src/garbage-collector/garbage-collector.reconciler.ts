import {
  type ApiObject,
  apiVersionOf,
  isNotFound,
  type ObjectKey,
  type OwnerReference,
  parseApiVersion,
  resourceType,
  semanticEqual,
} from '@orrery/api/objects';
import { type ApiClient, type EventRecorder, portableType } from '@orrery/client';
import {
  done,
  type Outcome,
  type ReconcileContext,
  Reconciler,
  removeOwners,
  requeueAfter,
  setOwners,
} from '@orrery/controller';
import type { Milliseconds } from '@orrery/runtime';
import type { GraphNode } from '../object-graph/graph-node.ts';
import type { GraphListener, ObjectGraph } from '../object-graph/object-graph.ts';
import {
  type CollectionPlan,
  type OwnerState,
  orphanFinalizer,
  planDeletion,
  planOwned,
  stateOfOwner,
} from './plan-collection.ts';

/** Wait for a resource that cannot be listed. */
const unknownDelay: Milliseconds = 5_000;
/** An owner of a kind that nobody serves is looked for again after this time: its definition may come back. */
const unresolvedDelay: Milliseconds = 60_000;

/** Deletes what no owner keeps any more, and lets owners go when their dependents are gone. Its keys are uids. */
@Reconciler({ name: 'garbage-collector-controller', concurrency: 20 })
export class GarbageCollectorReconciler {
  private enqueue: (uid: string) => void = () => undefined;
  /** Objects with an owner of a kind that nobody served when they were looked at. */
  private readonly unresolved = new Set<string>();

  constructor(
    private readonly graph: ObjectGraph,
    private readonly events: EventRecorder,
  ) {}

  /** Dependents that nobody has seen yet would be missed: begins when every resource has been listed, or could not be. */
  async start(enqueue: (key: ObjectKey) => void, signal: AbortSignal): Promise<void> {
    this.enqueue = (uid) => enqueue({ namespace: '', name: uid });
    await this.graph.surveyed();
    if (signal.aborted) return;
    this.graph.onChange(this.enqueueAround, signal);
    this.graph.onKnown(() => {
      for (const uid of this.unresolved) this.enqueue(uid);
      this.unresolved.clear();
    }, signal);
    for (const node of this.graph.all()) if (node.deleting || !this.hasOnlySolidOwners(node)) this.enqueue(node.uid);
  }

  async reconcile({ name: uid }: ObjectKey, { api, signal }: ReconcileContext): Promise<Outcome> {
    this.unresolved.delete(uid);
    const node = this.graph.get(uid);
    if (node === undefined || (!node.deleting && node.owners.length === 0)) return done();
    const dependents = this.graph.dependents(uid);
    if (node.deleting) {
      // A dependent that is not known would lose its owner without being set free, and be deleted for that.
      const mayMissOrphans = node.finalizers.includes(orphanFinalizer) && this.graph.isIncomplete;
      const plan = planDeletion(node, dependents);
      if (mayMissOrphans && plan.step === 'remove-finalizer') return requeueAfter(unknownDelay);
      if (!signal.aborted) await this.apply(node, plan, api);
      return done();
    }
    const owners = await Promise.all(node.owners.map((owner) => this.servedOwnerState(owner, node, api)));
    const states = owners.map((state) => (state === 'unresolved' ? 'solid' : state));
    if (!signal.aborted) await this.apply(node, planOwned(node, states, dependents), api);
    if (!owners.includes('unresolved')) return done();
    this.unresolved.add(uid);
    return requeueAfter(unresolvedDelay);
  }

  private readonly enqueueAround: GraphListener = ({ previous, current }) => {
    if (current !== undefined) {
      if (previous !== undefined && isSameForOwners(previous, current)) return;
      // As upstream, a dependent that is created during a foreground deletion stays until its owner is looked at again.
      if (previous !== undefined || current.deleting || !this.knowsOwners(current)) this.enqueue(current.uid);
      if (current.deleting && previous?.deleting !== true) this.enqueueDependents(current.uid);
      for (const uid of blockedOwners(previous)) if (!blockedOwners(current).includes(uid)) this.enqueue(uid);
      return;
    }
    if (previous === undefined) return;
    this.enqueueDependents(previous.uid);
    for (const { uid } of previous.owners) this.enqueue(uid);
  };

  private hasOnlySolidOwners(node: GraphNode): boolean {
    return node.owners.every((owner) => {
      const known = this.graph.get(owner.uid);
      return known !== undefined && isOwner(known, owner, node) && stateOfOwner(known) === 'solid';
    });
  }

  private knowsOwners(node: GraphNode): boolean {
    return node.owners.every((owner) => {
      const known = this.graph.get(owner.uid);
      return known !== undefined && isOwner(known, owner, node);
    });
  }

  private enqueueDependents(uid: string): void {
    for (const dependent of this.graph.dependents(uid)) this.enqueue(dependent.uid);
  }

  /** Upstream looks an owner up in the version that the reference names, and keeps the dependent while that is not served. */
  private async servedOwnerState(
    owner: OwnerReference,
    node: GraphNode,
    api: ApiClient,
  ): Promise<OwnerState | 'unresolved'> {
    const state = await this.ownerState(owner, node, api);
    const { group = '', version = '' } = parseApiVersion(owner.apiVersion) ?? {};
    const resource = state === 'solid' ? undefined : this.graph.resourceOfKind(group, owner.kind);
    if (resource === undefined || resource.version === version) return state;
    try {
      await api.list(resourceType(group, version, resource.resource), { fieldSelector: `metadata.name=${owner.name}` });
      return state;
    } catch (error) {
      if (isNotFound(error)) return 'unresolved';
      throw error;
    }
  }

  /** The graph answers for an owner that is what the reference says. Otherwise the API has the last word. */
  private async ownerState(owner: OwnerReference, node: GraphNode, api: ApiClient): Promise<OwnerState | 'unresolved'> {
    const known = this.graph.get(owner.uid);
    if (known !== undefined && isOwner(known, owner, node)) return stateOfOwner(known);
    if (known !== undefined && !sharesNamespace(known, node)) this.tellInvalidNamespace(owner, node);

    const { group = '' } = parseApiVersion(owner.apiVersion) ?? {};
    const resource = this.graph.resourceOfKind(group, owner.kind);
    if (resource === undefined) return 'unresolved';
    // A cluster-scoped object cannot have an owner in a namespace. That is a mistake, and no reason to delete it.
    if (resource.namespaced && node.key.namespace === '') return 'solid';
    const type = portableType(resource);
    const namespace = resource.namespaced ? node.key.namespace : '';
    const found = await api.get(type, { namespace, name: owner.name });
    return found?.metadata.uid === owner.uid ? 'solid' : 'dangling';
  }

  private tellInvalidNamespace({ apiVersion, kind, name, uid }: OwnerReference, node: GraphNode): void {
    const { namespace } = node.key;
    const owner = `[${apiVersion}/${kind}, namespace: ${namespace}, name: ${name}, uid: ${uid}]`;
    const message = `ownerRef ${owner} does not exist in namespace ${JSON.stringify(namespace)}`;
    this.events.event(partialObject(node), 'Warning', 'OwnerRefInvalidNamespace', message);
  }

  private async apply(node: GraphNode, plan: CollectionPlan, api: ApiClient): Promise<void> {
    if (plan.step === 'none') return;
    await this.carryOut(node, plan, api);
    this.graph.written(node);
  }

  private async carryOut(node: GraphNode, plan: CollectionPlan, api: ApiClient): Promise<void> {
    switch (plan.step) {
      case 'none':
        return;
      case 'drop-owners':
        return dropOwners(node, plan.uids, api);
      case 'delete':
        return deleteUnlessChanged(node, plan.propagationPolicy, api);
      case 'break-circle':
        await unblockOwners(node, api);
        return deleteUnlessChanged(node, 'Foreground', api);
      case 'orphan-dependents':
        for (const dependent of this.graph.dependents(node.uid)) await dropOwners(dependent, [node.uid], api);
        this.enqueue(node.uid);
        return;
      case 'await-dependents':
        for (const { uid } of plan.dependents) this.enqueue(uid);
        return;
      case 'remove-finalizer':
        return removeFinalizer(node, plan.finalizer, api);
      default:
        plan satisfies never;
    }
  }
}

/** Most changes, a pod's status for one, are none for garbage collection. */
function isSameForOwners(a: GraphNode, b: GraphNode): boolean {
  return a.deleting === b.deleting && semanticEqual([a.owners, a.finalizers], [b.owners, b.finalizers]);
}

/** The owners that cannot go before the object. */
function blockedOwners(node: GraphNode | undefined): string[] {
  return (node?.owners ?? []).filter(({ blockOwnerDeletion }) => blockOwnerDeletion).map(({ uid }) => uid);
}

/** The node is the owner that the reference of `dependent` names, and not only one with its uid. */
function isOwner(known: GraphNode, owner: OwnerReference, dependent: GraphNode): boolean {
  const { group = '' } = parseApiVersion(owner.apiVersion) ?? {};
  const isNamed =
    known.type.group === group &&
    [known.kind, known.kind.toLowerCase()].includes(owner.kind) &&
    known.key.name === owner.name;
  return isNamed && sharesNamespace(known, dependent);
}

/** Cluster-scoped owners own objects everywhere, others those of their namespace. */
function sharesNamespace(owner: GraphNode, dependent: GraphNode): boolean {
  return owner.key.namespace === '' || owner.key.namespace === dependent.key.namespace;
}

function partialObject({ type, kind, key, uid }: GraphNode): ApiObject {
  const metadata = { ...key, uid } as ApiObject['metadata'];
  return { apiVersion: apiVersionOf(type), kind, metadata };
}

async function dropOwners(node: GraphNode, uids: readonly string[], api: ApiClient): Promise<void> {
  const object = await liveObject(node, api);
  if (object?.metadata.ownerReferences?.some(({ uid }) => uids.includes(uid))) {
    await removeOwners(api, node.type, object, uids);
  }
}

async function unblockOwners(node: GraphNode, api: ApiClient): Promise<void> {
  const object = await liveObject(node, api);
  const owners = object?.metadata.ownerReferences ?? [];
  if (object === undefined || !owners.some(({ blockOwnerDeletion }) => blockOwnerDeletion)) return;
  const unblocked = owners.map((owner) => ({ ...owner, blockOwnerDeletion: false }));
  await setOwners(api, node.type, object, unblocked);
}

/** The decision holds for the owners that it saw: a newer state of the object comes through the graph and is decided anew. */
async function deleteUnlessChanged(
  node: GraphNode,
  propagationPolicy: 'Background' | 'Foreground' | 'Orphan',
  api: ApiClient,
): Promise<void> {
  const object = await liveObject(node, api);
  if (object === undefined) return;
  const owners = object.metadata.ownerReferences ?? [];
  if (owners.length !== node.owners.length || !owners.every(({ uid }) => node.owners.some((o) => o.uid === uid)))
    return;
  const { uid, resourceVersion } = object.metadata;
  await api.delete(node.type, node.key, { propagationPolicy, preconditions: { uid, resourceVersion } });
}

async function removeFinalizer(node: GraphNode, finalizer: string, api: ApiClient): Promise<void> {
  const object = await liveObject(node, api);
  if (object === undefined) return;
  const { finalizers = [], resourceVersion, uid } = object.metadata;
  if (!finalizers.includes(finalizer)) return;
  const body = { metadata: { uid, resourceVersion, finalizers: finalizers.filter((name) => name !== finalizer) } };
  await api.patch(node.type, node.key, { type: 'merge', body });
}

async function liveObject(node: GraphNode, api: ApiClient): Promise<ApiObject | undefined> {
  const object = await api.get(node.type, node.key);
  return object?.metadata.uid === node.uid ? object : undefined;
}
