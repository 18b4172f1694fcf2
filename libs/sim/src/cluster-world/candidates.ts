import type { Lease, ObjectKey } from '@orrery/api/objects';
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
  readonly request: string;
  readonly claim: LeaseClaim | undefined;
}

/** Reads the requests of leader candidates off the network: the registry log has only the user, which all candidates share. */
export class Candidates {
  /** The Lease of each candidate's machine. */
  readonly leases = new Map<string, ObjectKey>();
  readonly claims = new Map<string, LeaseClaim>();
  onWrite: (write: CandidateWrite) => void = () => undefined;

  see({ from: machine, subject, data }: Sent): void {
    const lease = this.leases.get(machine);
    if (lease === undefined || subject.split('.', 2)[1] !== 'api') return;
    const { method, path, body } = apiv1.Request.decode(data);
    if (method === 'GET' || /\/events\b/.test(path)) return;
    const isLease = /^(PUT|POST)$/.test(method) && path.includes(`/namespaces/${lease.namespace}/leases`);
    const written = isLease ? (JSON.parse(Buffer.from(body).toString()) as Lease) : undefined;
    if (written?.metadata.name === lease.name) {
      const { holderIdentity: identity = '', leaseTransitions: term = 0 } = written.spec;
      this.claims.set(machine, { lease, identity, term });
    } else this.onWrite({ machine, request: `${method} ${path}`, claim: this.claims.get(machine) });
  }
}
