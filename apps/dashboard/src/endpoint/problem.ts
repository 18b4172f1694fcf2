import { ApiError, codeOf } from '@orrery/api/objects';
import { isUnanswered } from '@orrery/bus';
import { ApiUnreachableError } from '@orrery/client';
import { HistoryError } from '@orrery/history';

export const statusOfReason = {
  invalid: 400,
  unauthenticated: 401,
  forbidden: 403,
  'not-found': 404,
  conflict: 409,
  internal: 500,
  unsupported: 501,
  /** The only one after which the page tries again by itself. */
  unavailable: 503,
} as const;

/** A failure as the page gets it. */
export interface Problem {
  readonly reason: keyof typeof statusOfReason;
  readonly message: string;
}

/** The message is for users. */
export class RequestError extends Error {
  override readonly name = 'RequestError';
  constructor(
    readonly reason: Problem['reason'],
    message: string,
  ) {
    super(message);
  }
}

const reasonOfCode: Readonly<Record<number, Problem['reason']>> = {
  401: 'forbidden',
  403: 'forbidden',
  404: 'not-found',
  409: 'conflict',
  429: 'unavailable',
};

const reasonOfHistory = {
  invalid: 'invalid',
  'not-recorded': 'not-found',
  damaged: 'internal',
  unavailable: 'unavailable',
} as const;

/** `undefined` for a bug. */
export function problemOf(error: unknown): Problem | undefined {
  if (error instanceof RequestError) return { reason: error.reason, message: error.message };
  if (error instanceof HistoryError) return { reason: reasonOfHistory[error.reason], message: error.message };
  if (error instanceof ApiUnreachableError) return { reason: 'unavailable', message: 'The API server is unreachable.' };
  if (error instanceof ApiError) {
    const code = codeOf(error);
    return { reason: reasonOfCode[code] ?? (code >= 500 ? 'unavailable' : 'invalid'), message: error.message };
  }
  return isUnanswered(error) ? { reason: 'unavailable', message: (error as Error).message } : undefined;
}
