import { signal } from '@preact/signals';
import type { PageMessage, ServerMessage } from '../../src/http/live-channel.ts';
import type { FeedName, InputOf, OutputOf, Problem } from './call.ts';
import { parseMessage } from './parse-message.ts';
import { signIn } from './session.ts';

export interface FeedListener<Message> {
  onMessage(message: Message): void;
  /** The feed starts, or starts anew: its next message is a first one. */
  onStart?(): void;
  /** After an `unavailable` problem the feed starts anew by itself, unless `once` is set. */
  onEnd?(problem: Problem | undefined): void;
  /** For what must not be repeated, such as a shell. */
  readonly once?: boolean;
}

export interface Subscription {
  /** To the feed's `onInput`. Dropped while disconnected. */
  send(input: unknown): void;
  close(): void;
}

interface Open {
  readonly name: string;
  readonly input: unknown;
  readonly listener: FeedListener<unknown>;
}

export const retryMs = 1000;
export const isDisconnected = signal(false);
const feeds = new Map<number, Open>();
let socket: WebSocket | undefined;
let lastId = 0;

export function subscribe<N extends FeedName>(
  name: N,
  input: InputOf<N>,
  listener: FeedListener<OutputOf<N>>,
): Subscription {
  const id = ++lastId;
  feeds.set(id, { name, input, listener });
  start(id);
  return {
    send: (data) => send({ type: 'input', id, data }),
    close: () => {
      if (feeds.delete(id)) send({ type: 'close', id });
    },
  };
}

/** Signs in and connects, and does so again whenever the connection breaks. */
export async function connect(bearerToken?: string): Promise<void> {
  const state = await signIn(bearerToken).catch(() => undefined);
  if (!state?.isSignedIn) {
    isDisconnected.value = state === undefined;
    if (!state || state.problem?.reason === 'unavailable') setTimeout(connect, retryMs);
    return;
  }
  if (socket) return;
  socket = new WebSocket(`${location.origin.replace('http', 'ws')}/api/live`);
  socket.onopen = () => {
    isDisconnected.value = false;
    for (const id of [...feeds.keys()]) start(id);
  };
  socket.onmessage = ({ data }) => receive(parseMessage(data));
  socket.onclose = () => {
    socket = undefined;
    isDisconnected.value = true;
    const problem = { reason: 'unavailable', message: 'The connection to the dashboard was lost.' } as const;
    for (const [id, { listener }] of feeds) if (listener.once) receive({ type: 'end', id, problem });
    setTimeout(connect, retryMs);
  };
}

function start(id: number): void {
  const feed = feeds.get(id);
  if (!feed || socket?.readyState !== WebSocket.OPEN) return;
  send({ type: 'open', id, name: feed.name, data: feed.input });
  feed.listener.onStart?.();
}

function receive(message: ServerMessage): void {
  const { id } = message;
  const listener = feeds.get(id)?.listener;
  if (!listener) return;
  if (message.type === 'message') {
    listener.onMessage(message.data);
    return;
  }
  if (message.problem?.reason === 'unavailable' && !listener.once) setTimeout(() => start(id), retryMs);
  else feeds.delete(id);
  listener.onEnd?.(message.problem);
}

function send(message: PageMessage): void {
  if (socket?.readyState === WebSocket.OPEN) socket.send(JSON.stringify(message));
}
