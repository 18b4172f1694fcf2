import { describeCriError } from '@orrery/cri';
import { AbortedError } from '@orrery/runtime';

/** What a pod's status and Events say of an error that keeps it from starting. Rethrows the abort of a kubelet that stops. */
export function startProblem(error: unknown): string {
  if (error instanceof AbortedError) throw error;
  return describeCriError(error);
}
