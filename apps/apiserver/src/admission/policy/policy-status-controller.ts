import {
  type ApiObject,
  isConflict,
  isNotFound,
  type ResourceInfo,
  type ResourceLookup,
  type ValidatingAdmissionPolicy,
} from '@orrery/api';
import { type Host, WorkLoop } from '@orrery/runtime';
import type { ObjectCache } from '../../cache/object-cache.ts';
import type { CacheListener, ResourceCache } from '../../cache/resource-cache.ts';
import type { SystemWriter } from '../../registry/system-writer.ts';
import { typeWarnings } from './type-checker.ts';

/** How long after a failure the policies are looked at again. */
const retryMs = 1_000;

/**
 * Keeps the status of ValidatingAdmissionPolicies: which generation has been checked, and what its types are warned of. Every API server runs one; it
 * does not matter which of them is first.
 */
export class PolicyStatusController implements CacheListener {
  private started = false;
  private readonly loop: WorkLoop;

  constructor(
    private readonly info: ResourceInfo,
    /** Where the kinds are found that policies are about. */
    private readonly table: ResourceLookup,
    private readonly cache: ObjectCache,
    private readonly writer: SystemWriter,
    private readonly host: Pick<Host, 'timers' | 'logger'>,
  ) {
    const pace = { name: 'policy status', retryDelay: retryMs };
    this.loop = new WorkLoop(() => this.round(), pace, host.timers, host.logger);
  }

  start(): void {
    if (this.started) return;
    this.started = true;
    this.policies.listen(this);
    this.loop.start();
  }

  async stop(): Promise<void> {
    this.started = false;
    this.policies.unlisten(this);
    await this.loop.stop();
  }

  onEvent(): void {
    this.loop.wake();
  }

  /** A cache that starts over forgets its listeners. */
  onReset(): void {
    if (!this.started) return;
    this.policies.listen(this);
    this.loop.wake();
  }

  private get policies(): ResourceCache {
    return this.cache.resource(this.info.group, this.info.resource);
  }

  /** False if a status could not be written. */
  private async round(): Promise<boolean> {
    let settled = true;
    for (const { object } of [...this.policies.range('')]) {
      if (!this.started) break;
      const policy = object as ValidatingAdmissionPolicy;
      if (policy.status?.observedGeneration === policy.metadata.generation) continue;
      try {
        await this.writer.modify(this.info, '', policy.metadata.name, 'status', ({ object: current }) =>
          this.checked(current),
        );
      } catch (error) {
        if (isNotFound(error) || isConflict(error)) continue;
        this.host.logger.warn('policy status not written', { error, policy: policy.metadata.name });
        settled = false;
      }
    }
    return settled;
  }

  private checked(current: ApiObject): ApiObject {
    const policy = current as ValidatingAdmissionPolicy;
    const expressionWarnings = typeWarnings(policy, this.table);
    const typeChecking = expressionWarnings.length === 0 ? {} : { expressionWarnings };
    const status = { ...policy.status, observedGeneration: policy.metadata.generation, typeChecking };
    return { ...policy, status } as ApiObject;
  }
}
