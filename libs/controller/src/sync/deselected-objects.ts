import { type ApiObject, keyOf, keyText, type ResourceType } from '@orrery/api/objects';
import { type ApiClient, type EventRecorder, type Informer, kindFactsOf, listAll, wholeTypeOf } from '@orrery/client';
import type { Logger } from '@orrery/runtime';
import type { Finalizers } from './finalizers.ts';

const namedMax = 5;
const advice = 'make it match the selector again before it is deleted, or remove the finalizer to skip the clean-up';

interface DeselectedParts {
  readonly api: ApiClient;
  readonly events: EventRecorder;
  readonly logger: Logger;
  readonly namespaces: readonly string[] | undefined;
}

/**
 * Reports objects that have a reconciler's finalizer and are outside its selection, where nothing removes it. The finalizer stays: `finalize` would
 * destroy what a changed label may only have handed to another instance.
 */
export class DeselectedObjects {
  /** Their finalizer is being removed, so that they leave the cache is no news. */
  private readonly released = new Set<string>();
  private readonly type: ResourceType<ApiObject>;

  constructor(
    private readonly informer: Informer<ApiObject>,
    private readonly finalizers: Finalizers,
    private readonly parts: DeselectedParts,
  ) {
    this.type = wholeTypeOf(informer.type);
  }

  start(signal: AbortSignal): void {
    const failed = (error: unknown): void => {
      if (!signal.aborted) this.parts.logger.warn('objects outside the selection were not checked', { error });
    };
    const subscription = this.informer.onChange(({ previous, current }) => {
      if (previous === undefined || current !== undefined || this.released.delete(previous.metadata.uid)) return;
      if (this.finalizers.holds(previous.metadata.finalizers)) this.reportOne(previous).catch(failed);
    });
    signal.addEventListener('abort', () => void subscription.stop());
    this.reportAll(signal).catch(failed);
  }

  noteRelease({ metadata }: ApiObject): void {
    this.released.add(metadata.uid);
  }

  private async reportOne(object: ApiObject): Promise<void> {
    const { api, events, logger } = this.parts;
    const { namespace, name } = keyOf(object);
    // The role allows a list, but no get.
    const { items } = await api.list(this.type, {
      namespace,
      fieldSelector: `metadata.name=${name}`,
      metadataOnly: true,
    });
    if (!items.some((item) => this.isStranded(item))) return;
    const finalizer = this.finalizers.own;
    logger.warn('object has left the selection with its finalizer', { key: keyText(keyOf(object)), finalizer, advice });
    events.event(
      object,
      'Warning',
      'Deselected',
      `It is no longer reconciled, and keeps the finalizer ${finalizer}: ${advice}`,
    );
  }

  /** Those that have left while no instance ran. */
  private async reportAll(signal: AbortSignal): Promise<void> {
    const { api, logger, namespaces } = this.parts;
    const keys: string[] = [];
    for (const namespace of (kindFactsOf(this.type)?.namespaced !== false && namespaces) || ['']) {
      const { items } = await listAll(api, this.type, { namespace, metadataOnly: true }, signal);
      for (const item of items) if (this.isStranded(item)) keys.push(keyText(keyOf(item)));
    }
    if (keys.length === 0 || signal.aborted) return;
    const fields = { count: keys.length, keys: keys.slice(0, namedMax), finalizer: this.finalizers.own, advice };
    logger.warn('objects outside the selection have the finalizer', fields);
  }

  private isStranded(object: ApiObject): boolean {
    return this.finalizers.holds(object.metadata.finalizers) && this.informer.lister.get(keyOf(object)) === undefined;
  }
}
