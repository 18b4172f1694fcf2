import type { Subscription } from '../bus.ts';

/** A method with Nest's own `@EventPattern` or `@MessagePattern`, behind its guards, pipes and interceptors. */
export interface PlainHandler {
  readonly isEvent: boolean;
  /** Resolves with its last value. */
  call(message: unknown, context: object): Promise<unknown>;
}

export interface HandlerFailure {
  readonly error: unknown;
  /** `error` is what an exception filter made of the exception. */
  readonly isFiltered: boolean;
}

/** The `@MessagePattern` method of a pattern, or all its `@EventPattern` methods. */
export interface PatternHandler {
  /** As in the decorator. */
  readonly pattern: unknown;
  /** `Class.method`, of each. */
  readonly name: string;
  readonly isEvent: boolean;
  /** It names `Transport.NATS` and none of the service's streams, so it may be meant for another NATS server. */
  readonly isOptional: boolean;
  /** Resolves when every method has finished, with the first failure. */
  run(message: unknown, context: object, onValue?: (value: unknown) => void): Promise<HandlerFailure | undefined>;
}

/** Serves such methods once the application has started. Services built with Orrery 0.3 read only the first argument. */
export type PlainHandlers = (
  handlers: ReadonlyMap<string, PlainHandler>,
  all?: readonly PatternHandler[],
) => Promise<Subscription>;

/** Injects a function that takes `PlainHandlers`. Global, because a user's package has its own copy of this library. */
export const PLAIN_HANDLERS = Symbol.for('orrery.plainHandlers');
