/** Printed after `ERROR: `, with exit code 1. Where kind has the same error, the message is kind's. */
export class KindError extends Error {
  override readonly name = 'KindError';
}
