/** The user's own NATS server, or the credentials for it, cannot be used. The message says what to change, and contains no secret. */
export class NatsSetupError extends Error {
  override readonly name = 'NatsSetupError';
}
