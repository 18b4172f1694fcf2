import {
  type ApiObject,
  badRequest,
  copyJson,
  inRelease,
  isConflict,
  isRecord,
  notFound,
  type Pod,
  type PodDisruptionBudget,
  type ResourceInfo,
  releaseOf,
  unknownFailure,
} from '@orrery/api';
import { formatTime, type Host, invariant, runTask } from '@orrery/runtime';
import type { AdmissionChain } from '../admission/admission.ts';
import type { ObjectCache } from '../cache/object-cache.ts';
import { type ApiResponse, jsonResponse } from '../http/api-response.ts';
import { negotiate } from '../negotiation/accept.ts';
import { type DecodedBody, decodeBody } from '../negotiation/request-body.ts';
import { type DeletionOptions, preconditionError } from '../registry/deletion.ts';
import { deletionOptionsError } from '../registry/deletion-options.ts';
import type { ObjectDecoder } from '../registry/object-decoder.ts';
import type { ObjectDeleter } from '../registry/object-deleter.ts';
import type { ObjectReader } from '../registry/object-reader.ts';
import type { ChangeResult, ObjectStore } from '../registry/object-store.ts';
import { type ResourceContext, writeOptionsOf } from '../registry/resource-context.ts';
import { successStatus } from '../registry/success-status.ts';
import type { SystemWriter } from '../registry/system-writer.ts';
import { checkWriteOptions } from '../registry/write-options.ts';
import {
  covers,
  goesUncounted,
  mayBecomeReady,
  needsBudget,
  severalBudgets,
  spendDisruption,
  stillProcessed,
} from './disruption-budget.ts';
import { completePosted, creationAttributes } from './posted-object.ts';

const evictionKind = { group: 'policy', version: 'v1', kind: 'Eviction' };
/** Has the same fields. Older clients go on sending it, though the version is no longer served. */
const olderVersion = 'policy/v1beta1';
const evicted = {
  type: 'DisruptionTarget',
  status: 'True',
  reason: 'EvictionByEvictionAPI',
  message: 'Eviction API: evicting',
};
/** Looks at a pod that changes before its deletion is through. */
const attemptsMax = 20;

interface Parts {
  readonly objects: ObjectStore;
  readonly reader: ObjectReader;
  readonly deleter: ObjectDeleter;
  readonly decoder: ObjectDecoder;
  readonly cache: ObjectCache;
  readonly writer: SystemWriter;
  readonly admission: AdmissionChain;
  readonly host: Host;
  /** The resource of disruption budgets. */
  readonly budgets: ResourceInfo;
}

/** `pods/eviction`: a deletion that asks the pod's disruption budget first. */
export class EvictionHandler {
  constructor(private readonly parts: Parts) {
    invariant(parts.budgets.resource === 'poddisruptionbudgets', 'evictions are ruled by disruption budgets');
  }

  async handle(context: ResourceContext): Promise<ApiResponse> {
    negotiate(context.request.header('accept'), 'plain');
    checkWriteOptions(context, 'CreateOptions');
    const options = await this.accepted(context);
    const attempt = await this.deleteUncounted(context, options);
    const result = 'pod' in attempt ? await this.deleteCounted(context, options, attempt.pod) : attempt;
    return jsonResponse({ ...successStatus(context.info, result), code: 201 }, 201);
  }

  /** The options of the deletion, once admission has let the eviction pass. */
  private async accepted(context: ResourceContext): Promise<DeletionOptions> {
    const { request, target } = context;
    const body = inStableVersion(decodeBody(request.body, request.header('content-type'), evictionKind.kind));
    const value = this.parts.decoder.shape(body, evictionKind, 'api.policy.v1.Eviction', context);
    context.notes.sent(value);
    const eviction = value as unknown as ApiObject;
    const name = eviction.metadata?.name ?? '';
    if (name !== target.name) throw badRequest('name in URL does not match name in Eviction object');
    const options = (isRecord(value.deleteOptions) ? value.deleteOptions : {}) as DeletionOptions;
    adoptDryRun(request.query, options);
    completePosted(context, eviction, this.parts.host.clock);
    const attributes = creationAttributes(context, eviction);
    await runTask(this.parts.admission.admit(attributes));
    await runTask(this.parts.admission.validate(attributes));
    return options;
  }

  /** Deletes a pod that no budget is asked for; gives any other one back. */
  private async deleteUncounted(
    context: ResourceContext,
    options: DeletionOptions,
  ): Promise<ChangeResult | { pod: Pod }> {
    for (let attempt = 1; ; attempt += 1) {
      const pod = (await this.parts.reader.get(context)).object as Pod;
      if (needsBudget(pod)) return { pod };
      const isOwn = options.preconditions?.resourceVersion !== undefined;
      try {
        return await this.evict(context, isOwn || !mayBecomeReady(pod) ? options : asSeen(options, pod));
      } catch (error) {
        if (isOwn || !isConflict(error) || attempt === attemptsMax) throw error;
      }
    }
  }

  private async deleteCounted(context: ResourceContext, options: DeletionOptions, pod: Pod): Promise<ChangeResult> {
    // A budget that was made just before counts already.
    await this.parts.cache.waitUntilFresh();
    const budget = this.budgetOf(pod);
    const uncounted = budget !== undefined && goesUncounted(pod, budget);
    if (budget !== undefined && !uncounted) await this.spend(budget, pod, writeOptionsOf(context).dryRun);
    try {
      return await this.evict(context, uncounted ? asSeen(options, pod) : options);
    } catch (error) {
      // It may have become healthy: the budget has to be asked again.
      const isOwn = options.preconditions?.resourceVersion !== undefined;
      if (uncounted && !isOwn && isConflict(error)) throw stillProcessed(budget.metadata.name);
      throw error;
    }
  }

  private async evict(context: ResourceContext, given: DeletionOptions): Promise<ChangeResult> {
    const { deleter, objects, host } = this.parts;
    const write = writeOptionsOf(context);
    const now = formatTime(host.clock.now());
    const { uid, resourceVersion } = given.preconditions ?? {};
    const options = resourceVersion === '' && !write.dryRun ? { ...given, preconditions: { uid } } : given;
    const error = deletionOptionsError(options);
    if (!write.dryRun && (error || uid === '')) {
      // Upstream has stored the condition by the time that it rejects these options.
      const { stored, target } = context;
      const preconditions = { uid: uid || undefined, resourceVersion: resourceVersion || undefined };
      await runTask(
        objects.change({ stored, namespace: target.namespace, name: target.name }, write, (current) => {
          if (current === undefined) throw notFound(stored, target.name);
          const conflict = preconditionError(stored, current.object, { preconditions });
          if (conflict) throw conflict;
          markEvicted(current.object as Pod, now);
          return { kind: 'put', object: current.object };
        }),
      );
    }
    if (error) throw error;
    return deleter.delete(context, options, (pod: Pod) => markEvicted(pod, now));
  }

  private async spend({ metadata: { name } }: PodDisruptionBudget, pod: Pod, dryRun: boolean): Promise<void> {
    const { writer, budgets, host } = this.parts;
    const { namespace = '' } = pod.metadata;
    const now = formatTime(host.clock.now());
    await writer.modify(budgets, namespace, name, 'status', ({ object }) => {
      const budget = copyJson(object as PodDisruptionBudget);
      inRelease(releaseOf(budgets), () => spendDisruption(budget, pod.metadata.name, now));
      return dryRun ? object : budget;
    });
  }

  private budgetOf(pod: Pod): PodDisruptionBudget | undefined {
    const { budgets, cache } = this.parts;
    const inNamespace = cache.list<PodDisruptionBudget>(budgets, pod.metadata.namespace);
    const covering = inNamespace.filter((budget) => covers(budget, pod));
    if (covering.length > 1) throw severalBudgets();
    return covering[0];
  }
}

/** The pod's owner can then tell the disruption from a failure of the pod's own. */
function markEvicted({ status }: Pod, now: string): void {
  const { conditions = [] } = status;
  const old = conditions.find(({ type }) => type === evicted.type);
  if (old?.status === 'True' && old.reason === evicted.reason) return;
  const lastTransitionTime = old?.status === 'True' ? old.lastTransitionTime : now;
  status.conditions = [
    ...conditions.filter((one) => one !== old),
    { ...evicted, lastProbeTime: null as never, lastTransitionTime },
  ];
}

function inStableVersion(body: DecodedBody): DecodedBody {
  const { value } = body;
  if (!isRecord(value) || value.apiVersion !== olderVersion) return body;
  return { ...body, value: { ...value, apiVersion: 'policy/v1' } };
}

/** A deletion of the pod as it was read, and of no later state. */
function asSeen(options: DeletionOptions, { metadata: { resourceVersion } }: Pod): DeletionOptions {
  return { ...options, preconditions: { ...options.preconditions, ...(resourceVersion && { resourceVersion }) } };
}

/** A dry run may be asked for in the query or in the body; if in both, then alike. */
function adoptDryRun(query: URLSearchParams, { dryRun = [] }: DeletionOptions): void {
  const asked = query.getAll('dryRun');
  if (dryRun.length === 0) return;
  if (asked.length === 0) for (const value of dryRun) query.append('dryRun', value);
  else if (asked.join() !== dryRun.join()) {
    throw unknownFailure(
      `Non-matching dry-run options in request and content: [${asked.join(' ')}] and [${dryRun.join(' ')}]`,
    );
  }
}
