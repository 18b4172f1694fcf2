import { APIService, isNotFound, keyOf, Namespace, type ObjectKey, semanticEqual } from '@orrery/api/objects';
import type { ApiClient, DynamicClient, Informers, Lister } from '@orrery/client';
import { withCause } from '@orrery/client';
import { done, type Outcome, type ReconcileContext, Reconciler, requeueAfter } from '@orrery/controller';
import type { Clock, Milliseconds } from '@orrery/runtime';
import type { GraphNode } from '../object-graph/graph-node.ts';
import type { ObjectGraph } from '../object-graph/object-graph.ts';
import { deleteNamespaceContent, isPods, type NamespaceContent } from './namespace-content.ts';
import { isEmptied, namespaceFinalizer, needsEmptying, terminatingConditions } from './plan-namespace.ts';

/** Content that waits for a finalizer is looked at again after this time, if nothing happens before. */
const recheckDelay: Milliseconds = 8_000;
/** Upstream's. `kubectl delete -f` relies on it: it deletes a manifest's Namespace first, and fails on each object that is gone before its turn. */
const gracePeriodDefault: Milliseconds = 5_000;

/** Empties namespaces that are being deleted, and lets them go when nothing is left. */
@Reconciler({ for: Namespace, name: 'namespace-controller', concurrency: 10, retryDelayMax: 60_000 })
export class NamespaceReconciler {
  private readonly namespaces: Lister<Namespace>;
  /** When each terminating namespace was first seen, by name, on the monotonic clock. */
  private readonly firstSeen = new Map<string, { readonly uid: string; readonly at: Milliseconds }>();

  constructor(
    informers: Informers,
    private readonly api: DynamicClient,
    private readonly graph: ObjectGraph,
    private readonly clock: Clock,
    private readonly gracePeriod: Milliseconds = gracePeriodDefault,
  ) {
    this.namespaces = informers.for(Namespace).lister;
  }

  /** The graph tells at once when there is a reason to look again; nothing that is decided here depends on it. */
  start(enqueue: (key: ObjectKey) => void, signal: AbortSignal): void {
    const wake = (namespace: Namespace | undefined) => {
      if (namespace !== undefined && needsEmptying(namespace)) enqueue(keyOf(namespace));
    };
    this.graph.onChange(({ previous, current }) => {
      if (isApiService(current ?? previous)) this.namespaces.list().forEach(wake);
      else if (current === undefined && previous !== undefined && this.wasLast(previous)) {
        wake(this.namespaces.get({ namespace: '', name: previous.key.namespace }));
      }
    }, signal);
  }

  async reconcile(key: ObjectKey, { api, signal, cause }: ReconcileContext): Promise<Outcome> {
    const namespace = this.namespaces.get(key);
    if (namespace === undefined || !needsEmptying(namespace)) {
      this.firstSeen.delete(key.name);
      return done();
    }
    const graceLeft = this.graceLeft(namespace);
    if (graceLeft > 0) return requeueAfter(graceLeft);

    const content = await deleteNamespaceContent(withCause(this.api, cause), key.name, signal);
    if (signal.aborted) return done();
    // While it waits for pods, upstream reports no remaining content.
    const reported = content.remaining.some(isPods) ? { ...content, remaining: [] } : content;
    const conditions = terminatingConditions(namespace.status.conditions ?? [], reported, this.clock.now());
    const status = { ...namespace.status, phase: 'Terminating', conditions };
    const isTold = semanticEqual(status, namespace.status);
    const current = isTold ? namespace : await api.updateStatus(Namespace, { ...namespace, status });
    if (content.failures.length > 0 || content.stale.length > 0) throw new NamespaceContentError(key.name, content);
    if (!isEmptied(content)) return requeueAfter(recheckDelay);
    await finalize(current, api);
    return done();
  }

  /** Not counted from `deletionTimestamp`, which has whole seconds of another host's clock. */
  private graceLeft({ metadata: { name, uid } }: Namespace): Milliseconds {
    const now = this.clock.monotonic();
    const known = this.firstSeen.get(name);
    const seen = known?.uid === uid ? known : { uid, at: now };
    this.firstSeen.set(name, seen);
    return Math.ceil(seen.at + this.gracePeriod - now);
  }

  private wasLast({ key, type }: GraphNode): boolean {
    return key.namespace !== '' && !this.graph.count(key.namespace, type.group, type.resource);
  }
}

/** Some content of a namespace refuses to be deleted, or cannot be found. */
export class NamespaceContentError extends Error {
  override readonly name = 'NamespaceContentError';
  constructor(
    readonly namespace: string,
    readonly content: NamespaceContent,
  ) {
    const causes = [...content.failures, ...content.stale.map((version) => `no answer from ${version}`)];
    super(`unable to delete all content of namespace ${namespace}: ${causes.join(', ')}`);
  }
}

async function finalize(namespace: Namespace, api: ApiClient): Promise<void> {
  const finalizers = (namespace.spec.finalizers ?? []).filter((name) => name !== namespaceFinalizer);
  try {
    await api.updateSubresource(Namespace, { ...namespace, spec: { ...namespace.spec, finalizers } }, 'finalize');
  } catch (error) {
    // An earlier run has done it, and its end has not reached the cache yet.
    if (!isNotFound(error)) throw error;
  }
}

function isApiService(node: GraphNode | undefined): boolean {
  return node?.type.group === APIService.group && node.type.resource === APIService.resource;
}
