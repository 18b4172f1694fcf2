import { errorMessage, type Milliseconds } from '@orrery/runtime';
import type { Bus } from '../bus.ts';
import { NoResponderError, RequestTimeoutError } from '../bus-errors.ts';
import type { Subjects } from '../subjects.ts';

export const deadLetterSuffix = '-dead';
/** It is stored in a header, where a character takes up to eight bytes. */
const errorLengthMax = 400;

/** The stream of the events that a service has given up. */
export function deadLetterStream(service: string): string {
  return service + deadLetterSuffix;
}

/** Of what a handler has thrown; never empty. */
export function failureText(error: unknown): string {
  return errorMessage(error).slice(0, errorLengthMax) || 'an error without a message';
}

/** Any instance of the service takes a dead letter's sequence there, as text. The response is the error, or empty. */
export function replaySubject(subjects: Subjects, service: string): string {
  return subjects.control(service, 'replay');
}

export interface ReplayRequest {
  readonly service: string;
  /** In the dead-letter stream. Default: all that are there now. */
  readonly sequence?: number | undefined;
  /** For each dead letter. */
  readonly timeoutMs: Milliseconds;
}

export interface Replayed {
  readonly sequence: number;
  readonly pattern: string;
  /** Why it is still a dead letter. */
  readonly error?: string;
}

/**
 * Has a service handle its dead letters, oldest first, and deletes each after its handler has returned. They do not
 * pass through their original stream, where the other consumers would get them again.
 */
export async function* replayDeadLetters(
  bus: Bus,
  subjects: Subjects,
  { service, sequence: only, timeoutMs }: ReplayRequest,
): AsyncGenerator<Replayed> {
  const key = { cluster: subjects.cluster, name: deadLetterStream(service) };
  const last = only ?? (await bus.streams?.state(key))?.last ?? 0;
  let letter = await bus.streams?.peek(key, (only ?? 1) - 1);
  if (only !== undefined && letter?.sequence !== only) throw new Error(`${service} has no dead letter #${only}`);
  while (letter && letter.sequence <= last) {
    const { sequence, event: pattern } = letter;
    const response = await bus
      .request(replaySubject(subjects, service), Buffer.from(String(sequence)), { timeoutMs })
      .catch((cause: unknown) => {
        throw new Error(`#${sequence} is still a dead letter: ${whyUnanswered(service, cause)}`, { cause });
      });
    const error = Buffer.from(response).toString();
    if (!error) await bus.streams?.deleteEvent(key, sequence);
    yield { sequence, pattern, ...(error && { error }) };
    letter = await bus.streams?.peek(key, sequence);
  }
}

function whyUnanswered(service: string, error: unknown): string {
  if (error instanceof NoResponderError) return `${service} is not running`;
  return error instanceof RequestTimeoutError ? `${service} has not handled it in time` : errorMessage(error);
}
