import { type ApiError, isForbidden, isNotFound } from '@orrery/api/objects';
import { errorMessage, InvariantError } from '@orrery/runtime';
import { DeclarationError } from '../reconciler/declaration-error.ts';
import { TerminalError } from '../reconciler/terminal-error.ts';

/** The way out of each kind of trouble; log lines carry it as `advice`. */
export const advice = {
  error: 'it is tried again with growing pauses; throw a TerminalError where that cannot help',
  terminal: 'it is not tried again until the object changes',
  mistake: "mend the reconciler's code at the place that the error names; it is tried again with growing pauses",
  'no-rights': 'declare the right in "rights" of @Reconciler, as may(verb, Kind), and apply the manifests again',
  'unknown-kind':
    "apply the kind's CustomResourceDefinition (in a test: cluster.define or cluster.apply), or correct its group, version and plural",
  stuck: 'return requeueAfter(delay) instead of waiting, hand "signal" to slow calls, or set "timeout" in @Reconciler',
  circle:
    'write only what differs, and no time, counter or random value that is new in each run; until then its runs are slowed down',
} as const;

/** Something that keeps a controller from its work. */
export interface ControllerProblem {
  /** Which kind of problem it is. */
  readonly kind: keyof typeof advice;
  /** The controller's name. */
  readonly controller: string;
  /** The key of the object, or the name of a resource that cannot be followed. */
  readonly subject: string;
  /** What happened, as text. */
  readonly detail: string;
  /** What was thrown, if anything. */
  readonly error?: unknown;
}

/** One sentence with the controller, the object and the way out. */
export function problemText({ kind, controller, subject, detail }: ControllerProblem): string {
  return `controller "${controller}", ${subject}: ${detail} (${advice[kind]})`;
}

export function problemOf(controller: string, subject: string, error: unknown): ControllerProblem {
  const detail = errorMessage(error);
  return { kind: kindOf(error), controller, subject, detail, error };
}

/** A missing object has a name in the answer; a missing resource has none. */
export function isUnknownResource(error: unknown): boolean {
  return isNotFound(error) && !(error as ApiError).status.details?.name;
}

/** A run has taken longer than the `timeout` of its reconciler. */
export class RunTimeoutError extends Error {
  override readonly name = 'RunTimeoutError';
}

const mistakes = [TypeError, ReferenceError, RangeError, InvariantError, DeclarationError];
/** Quota and admission answer Forbidden too; only its wording tells a refusal of authorization from them. */
const notAuthorized = /User ".*" cannot \w+ /;

/** `fetch` reports a network error as a `TypeError`: before the response, and within its body. */
function isFailedFetch(error: unknown): boolean {
  return error instanceof TypeError && (error.message === 'fetch failed' || error.message === 'terminated');
}

function kindOf(error: unknown): ControllerProblem['kind'] {
  if (error instanceof TerminalError) return 'terminal';
  if (isFailedFetch(error)) return 'error';
  if (mistakes.some((mistake) => error instanceof mistake)) return 'mistake';
  if (isForbidden(error) && notAuthorized.test((error as ApiError).message)) return 'no-rights';
  return isUnknownResource(error) ? 'unknown-kind' : 'error';
}
