/** The instance cannot do what it was told. */
export class OrderRefusedError extends Error {
  override readonly name = 'OrderRefusedError';
}
