import {
  type Context,
  count,
  type Endpoint,
  fields,
  oneOf,
  optional,
  type Problem,
  RequestError,
  text,
} from '../endpoint/index.ts';

/** From the page. `id` names one subscription on this socket. */
export type PageMessage =
  | { readonly type: 'open'; readonly id: number; readonly name: string; readonly data: unknown }
  | { readonly type: 'input'; readonly id: number; readonly data: unknown }
  | { readonly type: 'close'; readonly id: number };

export type ServerMessage =
  | { readonly type: 'message'; readonly id: number; readonly data: unknown }
  | { readonly type: 'end'; readonly id: number; readonly problem?: Problem | undefined };

export interface ChannelParts {
  endpoint(name: string): Endpoint | undefined;
  context(signal: AbortSignal): Context;
  problem(error: unknown): Problem;
  send(message: ServerMessage): Promise<void>;
}

interface Subscription {
  readonly end: AbortController;
  listener?: (data: unknown) => void;
  /** What came before the feed listened. */
  readonly early: unknown[];
}

const subscriptionsMax = 64;
const earlyInputsMax = 256;
const pageMessage = fields({
  type: oneOf('open', 'input', 'close'),
  id: count,
  name: optional(text),
  data: (value) => value,
});

/** The feeds of one WebSocket. */
export class LiveChannel {
  private readonly subscriptions = new Map<number, Subscription>();

  constructor(private readonly parts: ChannelParts) {}

  /** Throws where the message is malformed. */
  receive(json: string): void {
    const { type, id, name = '', data } = pageMessage(JSON.parse(json), 'message');
    const subscription = this.subscriptions.get(id);
    if (type === 'input') {
      if (subscription?.listener) subscription.listener(data);
      else if (subscription && subscription.early.length < earlyInputsMax) subscription.early.push(data);
      return;
    }
    subscription?.end.abort();
    this.subscriptions.delete(id);
    if (type === 'open') void this.run(id, name, data);
  }

  close(): void {
    for (const { end } of this.subscriptions.values()) end.abort();
    this.subscriptions.clear();
  }

  private async run(id: number, name: string, input: unknown): Promise<void> {
    const subscription: Subscription = { end: new AbortController(), early: [] };
    const { signal } = subscription.end;
    const finish = (problem?: Problem): void => {
      if (signal.aborted) return;
      this.subscriptions.delete(id);
      subscription.end.abort();
      void this.parts.send({ type: 'end', id, problem });
    };
    const fail = (error: unknown): void => (signal.aborted ? undefined : finish(this.parts.problem(error)));
    this.subscriptions.set(id, subscription);
    try {
      const endpoint = this.parts.endpoint(name);
      if (endpoint?.kind !== 'feed') throw new RequestError('not-found', `There is no feed ${name}.`);
      if (this.subscriptions.size > subscriptionsMax)
        throw new RequestError('invalid', `A page can have at most ${subscriptionsMax} feeds.`);
      await endpoint.run(endpoint.check(input, 'input'), {
        ...this.parts.context(signal),
        send: async (data) => (signal.aborted ? undefined : this.parts.send({ type: 'message', id, data })),
        onInput: (check, listener) => {
          subscription.listener = (data) => {
            try {
              listener(check(data, 'input'));
            } catch (error) {
              fail(error);
            }
          };
          for (const data of subscription.early.splice(0)) subscription.listener(data);
        },
      });
      finish();
    } catch (error) {
      fail(error);
    }
  }
}
