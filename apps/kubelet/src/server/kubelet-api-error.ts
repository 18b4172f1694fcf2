/** What was asked for is not there, not in the right state, or not for this client. `statusCode` is HTTP's. */
export class KubeletApiError extends Error {
  override readonly name = 'KubeletApiError';
  constructor(
    readonly statusCode: 400 | 401 | 403 | 404 | 405 | 406 | 500,
    message: string,
  ) {
    super(message);
  }
}
