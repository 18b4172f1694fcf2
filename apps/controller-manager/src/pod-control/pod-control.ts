import {
  type ApiObject,
  type Draft,
  isNamespaceTerminating,
  keyOf,
  Pod,
  type PodTemplateSpec,
} from '@orrery/api/objects';
import { controllerReference, type EventRecorder } from '@orrery/client';
import type { ReconcileContext } from '@orrery/controller';
import { errorMessage, forEachBounded } from '@orrery/runtime';

/** Pods that are created or deleted at once for one owner: more would only wait in the API server, and others behind them. */
const requestsMax = 64;

/** Why pods could not be created or deleted. */
export interface PodFailure {
  readonly reason: 'FailedCreate' | 'FailedDelete';
  readonly message: string;
}

export interface PodsChanged {
  /** Pods that were created or deleted before it failed. */
  readonly count: number;
  /** `undefined` where all went well, or where the namespace is on its way out and takes no more pods. */
  readonly failure?: PodFailure;
}

/** Creates and deletes the pods of an owner, and tells the owner's events. */
export class PodControl {
  constructor(private readonly events: EventRecorder) {}

  async create(
    owner: ApiObject,
    drafts: readonly Draft<Pod>[],
    { api, signal }: ReconcileContext,
  ): Promise<PodsChanged> {
    let count = 0;
    const error = await firstError(() =>
      slowStart(drafts, signal, async (draft) => {
        const pod = await api.create(Pod, draft);
        count += 1;
        this.events.event(owner, 'Normal', 'SuccessfulCreate', `Created pod: ${pod.metadata.name}`);
      }),
    );
    if (error === undefined || isNamespaceTerminating(error)) return { count };
    this.events.event(owner, 'Warning', 'FailedCreate', `Error creating: ${errorMessage(error)}`);
    return { count, failure: { reason: 'FailedCreate', message: errorMessage(error) } };
  }

  async delete(owner: ApiObject, pods: readonly Pod[], { api }: ReconcileContext): Promise<PodsChanged> {
    let count = 0;
    const error = await firstError(() =>
      forEachBounded(pods, requestsMax, async (pod) => {
        await api.delete(Pod, keyOf(pod), { preconditions: { uid: pod.metadata.uid } });
        count += 1;
        this.events.event(owner, 'Normal', 'SuccessfulDelete', `Deleted pod: ${pod.metadata.name}`);
      }),
    );
    if (error === undefined) return { count };
    this.events.event(owner, 'Warning', 'FailedDelete', `Error deleting: ${errorMessage(error)}`);
    return { count, failure: { reason: 'FailedDelete', message: errorMessage(error) } };
  }
}

/** Pods could not be created or deleted; the owner's events say so too. */
export class ManagePodsError extends Error {
  override readonly name = 'ManagePodsError';
  constructor(readonly failure: PodFailure) {
    super(failure.message);
  }
}

/** The pod that the owner's template asks for. */
export function podFromTemplate(owner: ApiObject, template: PodTemplateSpec | undefined): Draft<Pod> {
  const { metadata = {}, spec } = template ?? {};
  const { labels, annotations, finalizers } = metadata as Partial<Pod['metadata']>;
  return {
    metadata: {
      generateName: `${owner.metadata.name}-`,
      namespace: owner.metadata.namespace,
      ...(labels && { labels }),
      ...(annotations && { annotations }),
      ...(finalizers && { finalizers }),
      ownerReferences: [controllerReference(owner)],
    },
    spec: spec ?? { containers: [] },
  };
}

/** Works on one item, then on two, on four, … and stops at the first error: what is always refused is then refused once, not 500 times. */
export async function slowStart<T>(
  items: readonly T[],
  signal: AbortSignal,
  work: (item: T) => Promise<void>,
): Promise<void> {
  let done = 0;
  for (const size of slowStartBatches(items.length)) {
    if (signal.aborted) return;
    await forEachBounded(items.slice(done, done + size), requestsMax, work);
    done += size;
  }
}

/** Sizes of the batches of `count` creations: 1, 2, 4, … */
export function slowStartBatches(count: number): number[] {
  const batches: number[] = [];
  for (let size = 1, left = count; left > 0; size *= 2) {
    batches.push(Math.min(size, left));
    left -= size;
  }
  return batches;
}

/** Why the work was given up; `undefined` when all of it is done. */
async function firstError(work: () => Promise<void>): Promise<unknown> {
  try {
    await work();
    return undefined;
  } catch (error) {
    return error;
  }
}
