import type { Subscription } from '../bus.ts';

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

/** Serves the methods with Nest's own decorators once the application has started. The service's own package implements it, so the arguments keep their places. */
export type PlainHandlers = (reserved: undefined, handlers: readonly PatternHandler[]) => Promise<Subscription>;

/** Injects a function that takes `PlainHandlers`. Global, because a user's package has its own copy of this library. */
export const PLAIN_HANDLERS = Symbol.for('orrery.plainHandlers');
