import type { ApiObject, ResourceType } from '@orrery/api/objects';
import type { Subscription } from '@orrery/bus';
import type { ChangeHandler, Informer, Lister } from './informer.ts';

/** The informers of several namespaces as one. Each has its own watch, because a Role allows no other. */
export class NamespacesInformer<T extends ApiObject> implements Informer<T> {
  readonly lister: Lister<T>;
  private readonly parts: readonly Informer<T>[];

  constructor(
    readonly type: ResourceType<T>,
    private readonly byNamespace: ReadonlyMap<string, Informer<T>>,
  ) {
    this.parts = [...byNamespace.values()];
    const listers = this.parts.map(({ lister }) => lister);
    this.lister = {
      get: (key) => byNamespace.get(key.namespace ?? '')?.lister.get(key),
      list: (namespace) => listers.flatMap((lister) => lister.list(namespace)),
      byIndex: (index, value) => listers.flatMap((lister) => lister.byIndex(index, value)),
      ownedBy: (owner) => listers.flatMap((lister) => lister.ownedBy(owner)),
    };
  }

  onChange(handler: ChangeHandler<T>): Subscription {
    const subscriptions = this.parts.map((part) => part.onChange(handler));
    return { stop: async () => void (await Promise.all(subscriptions.map((one) => one.stop()))) };
  }

  async synced(): Promise<void> {
    await Promise.all(this.parts.map((part) => part.synced()));
  }

  get problem(): string | undefined {
    return this.parts.find(({ problem }) => problem !== undefined)?.problem;
  }

  /** The namespaces in which nothing happens get there with their next bookmark. */
  async caughtUp(resourceVersion: string, signal?: AbortSignal): Promise<void> {
    await Promise.all(this.parts.map((part) => part.caughtUp(resourceVersion, signal)));
  }

  receiverOf(written: T): Informer<T> | undefined {
    return this.byNamespace.get(written.metadata.namespace ?? '')?.receiverOf?.(written);
  }
}
