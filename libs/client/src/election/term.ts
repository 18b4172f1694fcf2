/** How a leader and Orrery's API server agree on the term that fences its writes. See ADR 114. */
import { ApiError, type Lease, type ObjectKey } from '@orrery/api/objects';

/** On each write of a leader: `NAMESPACE/NAME/TERM` of its Lease. Other API servers ignore it. */
export const termHeader = 'orrery-term';
/** Storage keeps the term of each Lease that has this annotation. Its value names the renewal that it is for, since other candidates copy annotations. */
export const fenceAnnotation = 'orrery.dev/fence';
/** Among the causes of a write that storage has rejected for its term. */
export const deposedCause = 'LeaderDeposed';

/** Changes whenever the Lease is acquired or released. */
export function termOf({ spec }: Pick<Lease, 'spec'>): string {
  const { leaseTransitions = 0, acquireTime = '', holderIdentity = '' } = spec ?? {};
  return `${leaseTransitions},${acquireTime},${encodeURIComponent(holderIdentity.toWellFormed())}`;
}

export function termText({ namespace, name }: ObjectKey, term: string): string {
  return `${namespace}/${name}/${term}`;
}

/** `undefined` where the text is malformed. */
export function parseTerm(text: string): { readonly lease: ObjectKey; readonly term: string } | undefined {
  const [, namespace, name, term] = /^([\w.-]{1,63})\/([\w.-]{1,253})\/([^/]+)$/.exec(text) ?? [];
  return namespace && name && term ? { lease: { namespace, name }, term } : undefined;
}

/** The value of `fenceAnnotation`: the holder writes `requested`, and an API server that fences stores `enforced` instead. */
export function fenceText(state: 'requested' | 'enforced', { spec }: Pick<Lease, 'spec'>): string {
  return `${state} ${spec?.renewTime} ${spec?.holderIdentity}`;
}

/** Whether the holder's writes will be rejected once another candidate has the Lease. */
export function isFenced(lease: Lease): boolean {
  return lease.metadata.annotations?.[fenceAnnotation] === fenceText('enforced', lease);
}

export function isDeposed(error: unknown): boolean {
  return error instanceof ApiError && error.status.details?.causes?.[0]?.reason === deposedCause;
}
