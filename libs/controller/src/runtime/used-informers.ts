import type { ApiObject, ResourceType } from '@orrery/api/objects';
import type { Informer, InformerOptions, Informers } from '@orrery/client';

/** Informers that remember which of them a reconciler has asked for, so that it waits for no others. */
export class UsedInformers implements Informers {
  private readonly used = new Set<Informer<ApiObject>>();

  constructor(private readonly informers: Informers) {}

  get problem(): string | undefined {
    return this.informers.problem;
  }

  for<T extends ApiObject>(type: ResourceType<T>, options?: InformerOptions<T>): Informer<T> {
    const informer = this.informers.for(type, options);
    this.used.add(informer as unknown as Informer<ApiObject>);
    return informer;
  }

  start(): Promise<void> {
    return this.informers.start();
  }

  stop(): Promise<void> {
    return this.informers.stop();
  }

  /** Why one of those that were asked for is not filled, or does not follow. */
  get usedProblem(): string | undefined {
    return [...this.used].find(({ problem }) => problem !== undefined)?.problem;
  }

  uses(type: ResourceType<ApiObject>): boolean {
    return [...this.used].some((informer) => informer.type === type);
  }

  /** Resolves when the caches of all that were asked for are filled. */
  async synced(): Promise<void> {
    await Promise.all([...this.used].map((informer) => informer.synced()));
  }
}
