import type { ApiObject, ResourceType } from '@orrery/api/objects';
import { RegistryFeed, type RegistryFeedContext } from '../change-feed/registry-feed.ts';
import { FeedInformer } from './feed-informer.ts';
import type { InformerOptions } from './informer.ts';

/** What informers need from outside that follow the registry log. */
export type InformerContext = RegistryFeedContext;

/**
 * The informer over the API's list and the registry log.
 * @deprecated Use `createInformers`.
 */
export class RegistryInformer<T extends ApiObject> extends FeedInformer<T> {
  constructor(type: ResourceType<T>, options: InformerOptions<T>, context: InformerContext) {
    super(type, options, new RegistryFeed(type, options, context), context.host);
  }
}
