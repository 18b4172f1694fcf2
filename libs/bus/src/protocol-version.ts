/**
 * Version of what services tell each other: messages on the bus, entries of the registry log, leases. Raise it only when services must tell two releases
 * apart. Version 1 did not state its number.
 */
export const PROTOCOL_VERSION = 2;

/** A version works with the one before it and the one after it, so that a cluster can be upgraded service by service. */
const SKEW_MAX = 1;

/** Something is of a version that this one cannot work with. */
export class VersionSkewError extends Error {
  override readonly name = 'VersionSkewError';
  constructor(
    what: string,
    readonly version: string,
  ) {
    super(
      `${what} has protocol version ${version.slice(0, 20)}; version ${PROTOCOL_VERSION} works only with ` +
        `${PROTOCOL_VERSION - SKEW_MAX} to ${PROTOCOL_VERSION + SKEW_MAX}: upgrade one release at a time`,
    );
  }
}

/** Whether this version works with one as a header or an annotation gives it. None is given by release 1, by the broker and by programs from elsewhere. */
export function isWithinSkew(version: string | undefined): boolean {
  return !version || Math.abs(Number(version) - PROTOCOL_VERSION) <= SKEW_MAX;
}
