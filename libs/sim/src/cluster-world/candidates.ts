import type { Lease, ObjectKey } from '@orrery/api/objects';
import { fenceAnnotation, parseCause } from '@orrery/client';
import { apiv1 } from '@orrery/proto';
import type { Sent } from '../network/simulated-network.ts';

/** The last attempt of a process to acquire or renew its Lease. */
export interface LeaseClaim {
  readonly lease: ObjectKey;
  readonly identity: string;
  /** `leaseTransitions`. */
  readonly term: number;
}

/** An API write of a leader candidate, at the moment when it is sent. */
export interface CandidateWrite {
  readonly machine: string;
  readonly claim: LeaseClaim | undefined;
}

/** Reads the requests of leader candidates off the network: the registry log has only the user, which all candidates share. */
export class Candidates {
  /** The Lease of each candidate's machine. */
  readonly leases = new Map<string, ObjectKey>();
  readonly claims = new Map<string, LeaseClaim>();
  /** The last write of each run, by the reconcile ID that the registry log has in its cause. */
  readonly writes = new Map<string, CandidateWrite>();

  see(sent: Sent): void {
    const { from: machine } = sent;
    const lease = this.leases.get(machine);
    const request = lease && writeIn(sent);
    if (!lease || !request) return;
    const { method, path, body, cause } = request;
    const isLease = /^(PUT|POST)$/.test(method) && path.includes(`/namespaces/${lease.namespace}/leases`);
    const written = isLease ? (JSON.parse(Buffer.from(body).toString()) as Lease) : undefined;
    const reconcileId = parseCause(cause)?.reconcileId;
    if (reconcileId) this.writes.set(reconcileId, { machine, claim: this.claims.get(machine) });
    // A standby that announces itself writes the holder's claim back as it was stored.
    if (
      written?.metadata.name !== lease.name ||
      written.metadata.annotations?.[fenceAnnotation]?.startsWith('enforced')
    )
      return;
    const { holderIdentity: identity = '', leaseTransitions: term = 0 } = written.spec;
    if (identity !== '') this.claims.set(machine, { lease, identity, term });
  }
}

/** The API request in a message, if it writes anything but an Event. */
export function writeIn({ subject, data }: Sent): apiv1.Request | undefined {
  if (subject.split('.', 2)[1] !== 'api') return undefined;
  const request = apiv1.Request.decode(data);
  return request.method === 'GET' || /\/events\b/.test(request.path) ? undefined : request;
}
