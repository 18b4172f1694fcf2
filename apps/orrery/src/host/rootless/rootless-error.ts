/** The host has refused something that a rootless cluster needs. */
export class RootlessError extends Error {
  override readonly name = 'RootlessError';
}
