import { requestLogPage } from '@orrery/bus';
import type { Moment, RejectedRequest, RequestLog } from '@orrery/history';
import type { statusv1 } from '@orrery/proto';
import { BoundedMap } from '@orrery/runtime';
import type { MetricsPages, ServiceContext } from '@orrery/service';
import type { UserInfo } from '../authentication/user-info.ts';
import type { ObjectCache } from '../cache/object-cache.ts';
import type { ApiRequest } from '../http/api-request.ts';
import { isInteractive } from '../request-info/interactive-client.ts';
import type { ResourceRequest } from '../request-info/request-info.ts';
import { type FailedRequest, rejectionOf } from './rejection.ts';
import { WatchPeriods } from './watch-periods.ts';
import { WebhookCallLog } from './webhook-call-log.ts';

/** Beyond it, the one that was repeated longest ago is dropped. */
const rejectionsMax = 500;
const namespaceLengthMax = 63;
/** They watch every resource, and reconcile none. */
const genericWatcher =
  /^system:(kube-controller-manager|serviceaccount:kube-system:(generic-garbage-collector|resourcequota-controller))$/;

/** Keeps this server's `RequestLog` in memory. It sends nothing and sets no timer: the recorder and the launcher fetch it. */
export class RequestLogKeeper implements MetricsPages {
  readonly webhookCalls = new WebhookCallLog(() => this.now());
  private readonly rejections = new BoundedMap<string, RejectedRequest>(rejectionsMax);
  private readonly watches = new WatchPeriods(() => this.now());
  private first: Moment | undefined;
  private restores = 0;

  constructor(
    private readonly cache: Pick<ObjectCache, 'revision'>,
    private readonly context: Pick<ServiceContext, 'host' | 'instance'>,
  ) {}

  /** When the cache is filled. */
  start(): void {
    this.first = this.now();
  }

  /** For the status, so that `orrery status` checks the webhooks only when there is a reason. */
  readSymptoms(): statusv1.Symptom[] {
    return this.webhookCalls.hasFailing ? [{ kind: 'webhook-fails', detail: '', ageMs: 0 }] : [];
  }

  failed(failed: FailedRequest): void {
    const rejection = rejectionOf(failed);
    if (rejection === undefined) return;
    // Without the generated name that a message may begin with.
    const key = JSON.stringify([
      this.restores,
      { ...rejection, message: rejection.message.replace(/^\S+ "[^"]*"/, '') },
    ]);
    const last = this.now();
    const { count = 0, first = last } = this.rejections.get(key) ?? {};
    this.rejections.set(key, { ...rejection, count: count + 1, first, last });
  }

  /** For each request for a custom resource. Returns what a controller's watch calls when it opens. */
  watcher(request: ApiRequest, target: ResourceRequest, user: UserInfo): (() => () => void) | undefined {
    const { verb, group, resource } = target;
    const isPresumed = verb === 'list' && request.credentials.busUser !== undefined && !request.query.has('limit');
    if ((verb !== 'watch' && !isPresumed) || genericWatcher.test(user.name) || isInteractive(request)) return undefined;
    const watched = { group, resource, namespace: target.namespace.slice(0, namespaceLengthMax), isPresumed };
    if (!isPresumed) return () => this.watches.open(watched);
    this.watches.open(watched);
    return undefined;
  }

  /** What was rejected so far says nothing about the restored objects. */
  restoring(): void {
    this.restores += 1;
    const discarded = this.now();
    for (const [key, rejection] of [...this.rejections]) this.rejections.set(key, { discarded, ...rejection });
  }

  async readMetricsPage(path: string): Promise<string | undefined> {
    const { first, context } = this;
    if (path !== requestLogPage || first === undefined) return undefined;
    const content = {
      rejections: [...this.rejections.values()],
      watches: this.watches.list(),
      webhookCalls: this.webhookCalls.list(),
    };
    return JSON.stringify({ instance: context.instance, first, last: this.now(), ...content } satisfies RequestLog);
  }

  private now(): Moment {
    return { revision: this.cache.revision, timeMs: Math.trunc(this.context.host.clock.now()) };
  }
}
