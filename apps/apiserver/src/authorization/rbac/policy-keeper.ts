import { type ResourceInfo, ResourceTable, storageKey } from '@orrery/api';
import type { Milliseconds, Timers } from '@orrery/runtime';
import type { ObjectCache } from '../../cache/object-cache.ts';
import type { SystemObject, SystemWriter } from '../../registry/system-writer.ts';
import { type DefaultPolicy, defaultPolicy } from './default-policy.ts';
import { rbacGroup } from './rbac-policy.ts';
import { restoredBinding, restoredRole } from './restored-policy.ts';

/** Makes one object, or brings it up to date. */
type Keep = () => Promise<void>;

/** Upstream gives up after half a minute as well. */
const attemptsMax = 60;
const retryDelay: Milliseconds = 500;

/**
 * Makes the default roles and bindings when the server starts, and adds to those that exist what has become a default since; as upstream, not again
 * until the next start. Safe to run by several API servers at once.
 */
export class PolicyKeeper {
  constructor(
    private readonly served: ResourceTable,
    private readonly cache: ObjectCache,
    private readonly writer: SystemWriter,
    private readonly timers: Pick<Timers, 'sleep'>,
  ) {}

  async start(): Promise<void> {
    const { clusterroles, roles, clusterrolebindings, rolebindings } = defaultPolicy(this.served);
    let missing: Keep[] = [
      ...this.each('clusterroles', clusterroles, (info, role) => this.keepRole(info, role)),
      ...this.each('roles', roles, (info, role) => this.keepRole(info, role)),
      ...this.each('clusterrolebindings', clusterrolebindings, (info, binding) => this.keepBinding(info, binding)),
      ...this.each('rolebindings', rolebindings, (info, binding) => this.keepBinding(info, binding)),
    ];
    // So many writes that one of them may well get lost: only that one is made again.
    for (let attempt = 1; missing.length > 0; attempt += 1) {
      const outcomes = await Promise.allSettled(missing.map((keep) => keep()));
      const failure = outcomes.find((outcome) => outcome.status === 'rejected');
      if (failure !== undefined && attempt === attemptsMax) throw failure.reason;
      missing = missing.filter((_, index) => outcomes[index]?.status === 'rejected');
      if (missing.length > 0) await this.timers.sleep(retryDelay);
    }
    // The first requests are decided by what the cache has.
    await this.cache.waitUntilFresh();
  }

  private each<T>(
    resource: keyof DefaultPolicy,
    wanted: readonly T[],
    keep: (info: ResourceInfo, object: T) => Promise<void>,
  ): Keep[] {
    const info = ResourceTable.builtIn().mustFind({ group: rbacGroup, version: 'v1', resource });
    return wanted.map((object) => () => keep(info, object));
  }

  private async keepRole(info: ResourceInfo, wanted: DefaultPolicy['roles'][number]): Promise<void> {
    const existing = await this.existing(info, wanted);
    if (existing === undefined || restoredRole(existing, wanted) === existing) return;
    const { name, namespace = '' } = wanted.metadata;
    await this.writer.modify(info, namespace, name, '', ({ object }) => restoredRole(object, wanted));
  }

  private async keepBinding(info: ResourceInfo, wanted: DefaultPolicy['rolebindings'][number]): Promise<void> {
    const existing = await this.existing(info, wanted);
    const restored = existing && restoredBinding(existing, wanted);
    if (restored === existing) return;
    const { name, namespace = '' } = wanted.metadata;
    if (restored !== undefined) {
      await this.writer.modify(info, namespace, name, '', ({ object }) => restoredBinding(object, wanted) ?? object);
      return;
    }
    await this.writer.delete(info, namespace, name);
    await this.writer.ensureBuiltIn(info, wanted);
  }

  /** The object as it stood when the server started; `undefined` where it was made just now. */
  private async existing(info: ResourceInfo, wanted: SystemObject) {
    const { name, namespace = '' } = wanted.metadata;
    const existing = this.cache.of(info).get(storageKey(info, namespace, name))?.object;
    if (existing === undefined) await this.writer.ensureBuiltIn(info, wanted);
    return existing;
  }
}
