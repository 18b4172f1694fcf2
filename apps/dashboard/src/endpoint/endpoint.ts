import type { Context } from './context.ts';
import { type Check, fields, type InputOf, type Shape } from './input.ts';

/** One request and its response, both JSON. */
export interface Call<Input, Output> {
  readonly kind: 'call';
  readonly check: Check<Input>;
  handle(input: Input, context: Context): Promise<Output>;
}

/** Messages over the page's WebSocket, until the page unsubscribes or `run` ends. */
export interface Feed<Input, Message> {
  readonly kind: 'feed';
  readonly check: Check<Input>;
  run(input: Input, context: FeedContext<Message>): Promise<void>;
}

export interface FeedContext<Message> extends Context {
  /** Resolves when the message has left, and never rejects. A browser that falls too far behind is disconnected. */
  send(message: Message): Promise<void>;
  /** For what the page sends to this feed, such as keystrokes. What the listener throws ends the feed. */
  onInput<T>(check: Check<T>, listener: (input: T) => void): void;
}

export type Endpoint = Call<unknown, unknown> | Feed<unknown, unknown>;

export function call<S extends Shape, Output>(
  shape: S,
  handle: (input: InputOf<S>, context: Context) => Promise<Output>,
): Call<InputOf<S>, Output> {
  return { kind: 'call', check: fields(shape), handle };
}

/** Annotate the second parameter of `run` as `FeedContext<YourMessage>`. `context.signal` aborts when the feed ends. */
export function feed<S extends Shape, Message>(
  shape: S,
  run: (input: InputOf<S>, context: FeedContext<Message>) => Promise<void>,
): Feed<InputOf<S>, Message> {
  return { kind: 'feed', check: fields(shape), run };
}
