import type { Moment, WebhookCalls } from '@orrery/history';
import { BoundedMap } from '@orrery/runtime';
import { WebhookCallError, type WebhookOwner } from '../webhooks/webhook-client.ts';

/** Beyond it, the webhook that was called longest ago is dropped. */
const webhooksMax = 200;
/** Of one webhook. Beyond it, the oldest is dropped. */
const periodsMax = 8;
const requestedMax = 8;
const errorLengthMax = 400;
const failingMaxMs = 300_000;

/** Since when each webhook's calls have failed or succeeded. */
export class WebhookCallLog {
  private readonly periods = new BoundedMap<string, WebhookCalls[]>(webhooksMax);

  constructor(private readonly now: () => Moment) {}

  list(): WebhookCalls[] {
    return [...this.periods.values()].flat();
  }

  /** The last call of some webhook has failed, in the last five minutes. */
  get hasFailing(): boolean {
    const isFailing = (calls?: WebhookCalls) =>
      calls?.error !== undefined && this.now().timeMs - calls.last.timeMs < failingMaxMs;
    return [...this.periods.values()].some((periods) => isFailing(periods.at(-1)));
  }

  responded(owner: WebhookOwner, webhook: string): void {
    this.add(owner, webhook, undefined, []);
  }

  /** `requested` is the resource of the request that needed the call. */
  failed(owner: WebhookOwner, webhook: string, requested: string, cause: unknown): void {
    this.add(owner, webhook, errorOf(cause), [requested]);
  }

  private add({ type, name }: WebhookOwner, webhook: string, error: string | undefined, resources: string[]): void {
    const key = `${type.resource}/${name}/${webhook}`;
    const periods = this.periods.get(key) ?? [];
    const newest = periods.at(-1);
    const continued = newest && (newest.error === undefined) === (error === undefined) ? periods.pop() : undefined;
    const last = this.now();
    const requested = [...new Set([...(continued?.requested ?? []), ...resources])].slice(-requestedMax);
    periods.push({ resource: type.resource, name, webhook, error, requested, first: continued?.first ?? last, last });
    this.periods.set(key, periods.slice(-periodsMax));
  }
}

/** What a webhook sends may quote a Secret. */
function errorOf(cause: unknown): string {
  if (!(cause instanceof WebhookCallError)) return 'its response is invalid';
  if (cause.code === undefined) return cause.message.slice(0, errorLengthMax);
  return cause.code < 300 ? 'its response is invalid' : `it responded with HTTP status ${cause.code}`;
}
