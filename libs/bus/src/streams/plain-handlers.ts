import type { Subscription } from '../bus.ts';

/** A method with Nest's own `@EventPattern` or `@MessagePattern`, behind its guards, pipes and interceptors. */
export interface PlainHandler {
  readonly isEvent: boolean;
  call(message: unknown, context: object): Promise<unknown>;
}

/** Serves such methods, by their patterns, once the application has started. */
export type PlainHandlers = (handlers: ReadonlyMap<string, PlainHandler>) => Promise<Subscription>;

/** Injects a function that takes `PlainHandlers`. Global, because a user's package has its own copy of this library. */
export const PLAIN_HANDLERS = Symbol.for('orrery.plainHandlers');
