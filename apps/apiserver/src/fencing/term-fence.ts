/** The key in which storage has the current term of a leader's Lease. See ADR 114. */
import { badRequest, decodeObject, type Lease } from '@orrery/api';
import { fenceAnnotation, parseTerm, termHeader, termOf } from '@orrery/client';
import { REGISTRY_PREFIX } from '@orrery/registry-log';
import type { ApiRequest } from '../http/api-request.ts';
import type { BesideKey, Fence } from '../storage/key-value-store.ts';

const leasePrefix = `${REGISTRY_PREFIX}coordination.k8s.io/leases/`;
const heartbeatPrefix = `${leasePrefix}kube-node-lease/`;
const termPrefix = '/registry-terms/';

/** The condition under which the request may write; `undefined` unless it is a leader's. */
export function fenceOf(request: Pick<ApiRequest, 'header'>): Fence | undefined {
  const header = request.header(termHeader);
  if (header === undefined) return undefined;
  const parsed = parseTerm(header);
  if (parsed === undefined) throw badRequest('the header Orrery-Term must be NAMESPACE/NAME/TERM');
  const { lease, term } = parsed;
  return { key: `${termPrefix}${lease.namespace}/${lease.name}`, value: Buffer.from(term) };
}

/** `beside`, and the change of the term's key if `key` is a Lease. `value` is `undefined` for a deletion. */
export function withTerm(
  key: string,
  value: Uint8Array | undefined,
  beside: readonly BesideKey[] | undefined,
  isNew = false,
): readonly BesideKey[] | undefined {
  if (!key.startsWith(leasePrefix)) return beside;
  const isAnnotated = value && Buffer.from(value.buffer, value.byteOffset, value.length).includes(fenceAnnotation);
  // A new Lease has no term to delete, and nodes' heartbeats are many.
  if (value && !isAnnotated && (isNew || key.startsWith(heartbeatPrefix))) return beside;
  const term = isAnnotated ? Buffer.from(termOf(decodeObject<Lease>(value))) : undefined;
  return [...(beside ?? []), { key: termPrefix + key.slice(leasePrefix.length), value: term }];
}
