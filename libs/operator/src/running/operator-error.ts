/** An operator cannot start. The message tells what to do. */
export class OperatorError extends Error {
  override readonly name = 'OperatorError';
}

export const installAdvice = "apply the operator's manifests to this cluster";
