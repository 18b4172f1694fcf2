import type { Call, Feed, Problem } from '../../src/endpoint/index.ts';
import type { Endpoints } from '../../src/endpoints.ts';
import { parseMessage } from './parse-message.ts';

export type { Problem };

type NamesOf<Kind> = { [N in keyof Endpoints]: Endpoints[N]['kind'] extends Kind ? N : never }[keyof Endpoints];
export type CallName = NamesOf<'call'>;
export type FeedName = NamesOf<'feed'>;
export type InputOf<N extends keyof Endpoints> = ReturnType<Endpoints[N]['check']>;
export type OutputOf<N extends keyof Endpoints> =
  Endpoints[N] extends Call<infer _, infer Output>
    ? Output
    : Endpoints[N] extends Feed<infer _, infer Message>
      ? Message
      : never;

export class CallError extends Error implements Problem {
  constructor(
    readonly reason: Problem['reason'],
    message: string,
  ) {
    super(message);
  }
}

/** Rejects with `CallError`. */
export async function call<N extends CallName>(name: N, input: InputOf<N>, signal?: AbortSignal): Promise<OutputOf<N>> {
  const { data, problem } = await post<{ data: OutputOf<N>; problem?: Problem }>(name, input, signal);
  if (problem) throw new CallError(problem.reason, problem.message);
  return data;
}

export async function post<T>(name: string, input: unknown, signal?: AbortSignal): Promise<T> {
  try {
    const headers = { 'content-type': 'application/json' };
    const response = await fetch(`/api/${name}`, { method: 'POST', headers, body: JSON.stringify(input), signal });
    return parseMessage(await response.text());
  } catch {
    throw new CallError('unavailable', 'The dashboard is unreachable.');
  }
}

export function problemOf(error: unknown): Problem {
  return error instanceof CallError ? error : { reason: 'internal', message: String(error) };
}
