/** The words cannot be understood; the message says which and what would be. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
}
