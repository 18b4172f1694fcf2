import { boundedRegex } from '@orrery/cel';
import { RE2JSException } from 're2js';

/** Why the pattern is none, or `undefined`. */
export function patternProblem(pattern: string): string | undefined {
  try {
    boundedRegex(pattern);
    return undefined;
  } catch (error) {
    if (!(error instanceof RE2JSException)) throw error;
    return error.message;
  }
}
