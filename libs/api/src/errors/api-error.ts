import type { Status } from '../generated/kinds.ts';

/** A failure of the API, as it is served: `status` is the body, `status.code` the HTTP code. */
export class ApiError extends Error {
  override readonly name = 'ApiError';

  constructor(
    /** The response's body, with `code`, `reason` and `details`. */
    readonly status: Status,
    options?: ErrorOptions,
  ) {
    super(status.message ?? status.reason ?? 'unknown error', options);
  }
}

/** `''` where the error is not one of the API. */
export function reasonOf(error: unknown): string {
  return error instanceof ApiError ? (error.status.reason ?? '') : '';
}

/** HTTP code of an error of the API; 500 for all other errors. */
export function codeOf(error: unknown): number {
  return error instanceof ApiError ? (error.status.code ?? 500) : 500;
}

/** Whether the object or its resource does not exist. */
export function isNotFound(error: unknown): boolean {
  return reasonOf(error) === 'NotFound';
}

/** Whether a create failed because the name is taken. */
export function isAlreadyExists(error: unknown): boolean {
  return reasonOf(error) === 'AlreadyExists';
}

/** Whether a write failed because the object had changed: read it again. */
export function isConflict(error: unknown): boolean {
  return reasonOf(error) === 'Conflict';
}

/** A conflict, or the response to a patch that names the uid of an object which another one has replaced. */
export function isStaleWrite(error: unknown): boolean {
  const causes = error instanceof ApiError ? error.status.details?.causes : undefined;
  return isConflict(error) || (causes ?? []).some(({ field }) => field === 'metadata.uid');
}

/** Whether the object failed validation. */
export function isInvalid(error: unknown): boolean {
  return reasonOf(error) === 'Invalid';
}

/** Whether the API server could not understand the request. */
export function isBadRequest(error: unknown): boolean {
  return reasonOf(error) === 'BadRequest';
}

/** Whether authorization or admission denied the request. */
export function isForbidden(error: unknown): boolean {
  return reasonOf(error) === 'Forbidden';
}

/** Whether the credentials were missing or invalid. */
export function isUnauthorized(error: unknown): boolean {
  return reasonOf(error) === 'Unauthorized';
}

/** Whether the resource does not support the verb. */
export function isMethodNotAllowed(error: unknown): boolean {
  return reasonOf(error) === 'MethodNotAllowed';
}

/** The asked resourceVersion or continue token is too old: list again. */
export function isExpired(error: unknown): boolean {
  return reasonOf(error) === 'Expired' || reasonOf(error) === 'Gone';
}

/** Whether the API server reported an internal error. */
export function isInternal(error: unknown): boolean {
  return reasonOf(error) === 'InternalError';
}

/** Whether the API server cannot serve the request for now. */
export function isServiceUnavailable(error: unknown): boolean {
  return reasonOf(error) === 'ServiceUnavailable';
}

/** Whether the reason is `Timeout` or `ServerTimeout`. */
export function isTimeout(error: unknown): boolean {
  return reasonOf(error) === 'Timeout' || reasonOf(error) === 'ServerTimeout';
}

/** Whether a rate limit or a PodDisruptionBudget rejected the request. */
export function isTooManyRequests(error: unknown): boolean {
  return reasonOf(error) === 'TooManyRequests' || codeOf(error) === 429;
}

/** The server refused a creation because the namespace is being deleted: trying again is useless. */
export function isNamespaceTerminating(error: unknown): boolean {
  if (!(error instanceof ApiError)) return false;
  return error.status.details?.causes?.some(({ reason }) => reason === 'NamespaceTerminating') ?? false;
}
