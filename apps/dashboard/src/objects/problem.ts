import { ApiError } from '@orrery/api/objects';
import { problemOf as basicProblemOf, RequestError } from '../endpoint/index.ts';
import type { Outcome, Problem } from './protocol.ts';

export class ProblemError extends RequestError {
  constructor(readonly problem: Problem) {
    super(problem.reason, problem.message);
  }
}

export function badRequest(message: string): ProblemError {
  return new ProblemError({ reason: 'invalid', message });
}

/** An expected failure, with the fields that it is about. Throws all others again. */
export function problemOf(error: unknown): Problem {
  if (error instanceof ProblemError) return error.problem;
  const problem = basicProblemOf(error);
  if (!problem) throw error;
  const causes = error instanceof ApiError ? error.status.details?.causes : undefined;
  return { ...problem, causes: causes?.map(({ field = '', message = '' }) => ({ field, message })) };
}

export async function outcomeOf<T>(work: () => Promise<T>): Promise<Outcome<T>> {
  try {
    return { value: await work() };
  } catch (error) {
    return { problem: problemOf(error) };
  }
}
