import type { ApiObject, ResourceType } from '@orrery/api/objects';
import type { Informers } from '@orrery/client';
import { AbortedError, errorMessage, type Host, type Milliseconds } from '@orrery/runtime';

export interface Wait {
  readonly informers: Informers;
  readonly host: Host;
  /** Resources whose changes may settle it. */
  readonly types: readonly ResourceType<ApiObject>[];
  readonly timeout: Milliseconds;
  readonly signal: AbortSignal;
  /** For errors: `binding volumes`. */
  readonly operation: string;
}

/**
 * Resolves when `isSettled` says so, which is asked at once and after each change. Rejects with what it throws, and where it takes too long or `signal`
 * aborts.
 */
export function untilSettled(wait: Wait, isSettled: () => boolean): Promise<void> {
  const { informers, host, types, timeout, signal, operation } = wait;
  return new Promise((resolve, reject) => {
    const end = (outcome: () => void): void => {
      timer.cancel();
      signal.removeEventListener('abort', aborted);
      for (const subscription of subscriptions) void subscription.stop();
      outcome();
    };
    const fail = (cause: unknown): void => {
      const text = errorMessage(cause);
      end(() => reject(new Error(`${operation}: ${text}`, { cause })));
    };
    const look = (): void => {
      try {
        if (isSettled()) end(resolve);
      } catch (error) {
        fail(error);
      }
    };
    const aborted = (): void => end(() => reject(new AbortedError(operation)));
    const timer = host.timers.after(timeout, () => fail('context deadline exceeded'));
    // An informer replays its cache to a new listener, before there is a subscription to stop.
    let isSubscribed = false;
    const changed = (): void => {
      if (isSubscribed) look();
    };
    const subscriptions = types.map((type) => informers.for(type).onChange(changed));
    isSubscribed = true;
    signal.addEventListener('abort', aborted);
    if (signal.aborted) aborted();
    else look();
  });
}
