import type { Timers } from '@orrery/runtime';
import { type WebhookCall, WebhookCallError, type WebhookClient } from './webhook-client.ts';

/** Webhooks that live in the API server's process. */
export interface LocalWebhookServer {
  answer(path: string, review: unknown): Promise<Record<string, unknown>>;
}

/** Finds the server that stands in for a Service. Test clusters have such: a socket would not follow virtual time. */
export type LocalWebhooks = (namespace: string, name: string) => LocalWebhookServer | undefined;

/** Asks webhooks of the same process directly, and all others through `remote`. */
export function withLocalWebhooks(
  remote: WebhookClient,
  local: LocalWebhooks | undefined,
  timers: Timers,
): WebhookClient {
  if (local === undefined) return remote;
  return {
    call: (call) => {
      const { service } = call.clientConfig;
      const server = service && local(service.namespace, service.name);
      return server === undefined ? remote.call(call) : ask(server, call, timers);
    },
  };
}

async function ask(server: LocalWebhookServer, { clientConfig, review, timeout }: WebhookCall, timers: Timers) {
  const path = clientConfig.service?.path ?? '/';
  const late = Promise.withResolvers<never>();
  const timer = timers.after(timeout, () => late.reject(new Error('context deadline exceeded')));
  try {
    return asSent(await Promise.race([server.answer(path, asSent(review)), late.promise]));
  } catch (cause) {
    throw new WebhookCallError(`Post ${JSON.stringify(path)}: ${(cause as Error).message}`, undefined, { cause });
  } finally {
    timer.cancel();
  }
}

/** Through JSON, as over a socket: neither side may hold the other's objects. */
function asSent(review: object): Record<string, unknown> {
  return JSON.parse(JSON.stringify(review)) as Record<string, unknown>;
}
