/** The block cannot be decoded, and with it every later one of the connection. */
export class HeaderBlockError extends Error {
  override readonly name = 'HeaderBlockError';
}
