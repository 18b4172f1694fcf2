/** This machine cannot be a node of the cluster; the message says why. */
export class JoinError extends Error {
  override readonly name = 'JoinError';
}

/** The cluster is unavailable, so a later attempt may succeed. */
export class UnavailableError extends JoinError {}
