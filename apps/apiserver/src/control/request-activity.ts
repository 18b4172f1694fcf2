import { serviceUnavailable } from '@orrery/api';
import type { statev1 } from '@orrery/proto';
import { awaited, type Host, type Milliseconds, noteChange, type Task, type Work } from '@orrery/runtime';
import type { ObjectCache } from '../cache/object-cache.ts';
import type { ApiResponse } from '../http/api-response.ts';
import type { ResourceContext } from '../registry/resource-context.ts';
import { isLongRunning } from '../request-info/long-running.ts';
import type { RequestLogKeeper } from '../request-log/request-log-keeper.ts';

const pausedWarning =
  "the cluster's clock is paused, so nothing that takes time will finish: use orrery time resume or orrery time advance";

/** The pipeline's step for the control API: it counts requests for Settle, keeps an Advance from skipping past them, and blocks writes during a Restore. */
export class RequestActivity {
  private count = 0;
  private inFlight = 0;
  private writesInFlight = 0;
  private last: Pick<ResourceContext, 'target' | 'user'> | undefined;
  /** On the monotonic clock. */
  private blockedUntil: Milliseconds = Number.NEGATIVE_INFINITY;
  private drained: PromiseWithResolvers<void> | undefined;

  constructor(
    private readonly cache: ObjectCache,
    private readonly requestLog: RequestLogKeeper,
    private readonly host: Pick<Host, 'clock' | 'timers' | 'real'>,
  ) {}

  get activity(): statev1.Activity {
    const { count, inFlight, last } = this;
    const path = last && [last.target.resource, last.target.namespace, last.target.name].filter(Boolean).join('/');
    return { count, inFlight, last: last ? `${last.target.verb} ${path} by ${last.user.name}` : '' };
  }

  /** Resolves when no write is in flight. */
  async blockWrites(duration: Milliseconds): Promise<void> {
    this.requestLog.restoring();
    this.blockedUntil = this.host.clock.monotonic() + duration;
    if (duration === 0 || this.writesInFlight === 0) return;
    this.drained ??= Promise.withResolvers();
    await this.drained.promise;
  }

  *pass(context: ResourceContext, work: () => Work<ApiResponse>): Task<ApiResponse> {
    const { target, request } = context;
    if (this.host.clock.isPaused && mayWait(context)) context.notes.warn(pausedWarning);
    if (isLongRunning(target)) return yield* awaited(work());
    const isOnBus = request.credentials.busUser !== undefined;
    const isRead = target.verb === 'get' || target.verb === 'list';
    // Neither is a sign of work, and a leader must keep its Lease during a restore.
    const isRoutine = target.resource === 'leases' || target.resource.endsWith('reviews');
    const isWrite = !isRead && !isRoutine;
    if (isWrite && this.host.clock.monotonic() < this.blockedUntil)
      throw serviceUnavailable('the cluster is being restored from a snapshot');
    const counts = isWrite || (!isRoutine && !isOnBus);
    // Not for HTTPS clients: one that always has a request in flight would slow an advance to real time.
    const held = isOnBus && this.host.real ? Promise.withResolvers<unknown>() : undefined;
    if (held) this.host.timers.hold?.(held.promise);
    if (counts) this.note(context, isWrite, 1);
    try {
      return yield* awaited(work());
    } finally {
      if (counts) this.note(context, isWrite, -1);
      // Until the registry log has delivered the write, which may be a step behind the response.
      held?.resolve(isWrite ? this.cache.waitForWrites() : undefined);
    }
  }

  private note({ target, user }: ResourceContext, isWrite: boolean, change: 1 | -1): void {
    this.count += 1;
    this.inFlight += change;
    this.last = { target, user };
    if (isWrite) this.writesInFlight += change;
    // A kubelet's writes are routine, or follow from a change that the clock knows of.
    if (isWrite && !user.name.startsWith('system:node:')) noteChange(this.host.timers);
    if (this.writesInFlight > 0) return;
    this.drained?.resolve();
    this.drained = undefined;
  }
}

/** Any client's watch, and the writes of the tools that then poll. An operator would log a warning with each of its writes. */
function mayWait({ target, request }: ResourceContext): boolean {
  if (request.credentials.busUser !== undefined || target.verb === 'get' || target.verb === 'list') return false;
  return target.verb === 'watch' || /^(kubectl|helm)\b/i.test(request.header('user-agent') ?? '');
}
