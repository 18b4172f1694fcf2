/** What candidates write into their Lease. The `spec` is client-go's, and the annotations are Orrery's. */
import type { Draft, Lease } from '@orrery/api/objects';
import { isWithinSkew, PROTOCOL_VERSION, VersionSkewError } from '@orrery/bus';
import type { Milliseconds } from '@orrery/runtime';
import { fenceAnnotation, fenceText, isFenced } from './term.ts';

/** On the Leases of the control plane, those in `kube-system`: the protocol version of the last holder. */
const versionAnnotation = 'orrery.dev/protocol-version';
/** The holder allows an early takeover, and renews after so many milliseconds. */
const intervalAnnotation = 'orrery.dev/renew-interval';
/** Another candidate is running, so the holder should renew more often. */
const standbyAnnotation = 'orrery.dev/standby';

type Written = Draft<Lease> & Pick<Lease, 'spec'>;

export interface Claim {
  readonly identity: string;
  readonly now: string;
  readonly duration: Milliseconds;
  readonly isNewTerm: boolean;
  readonly hasStandby: boolean;
  /** `undefined`: others have to wait for the whole duration. */
  readonly renewInterval: Milliseconds | undefined;
}

/** The Lease as its holder writes it. */
export function claimed<L extends Written>(lease: L, claim: Claim): L {
  const { identity, now, duration, isNewTerm, hasStandby, renewInterval } = claim;
  const { acquireTime = now, leaseTransitions = 0 } = lease.spec;
  const spec = {
    ...lease.spec,
    holderIdentity: identity,
    leaseDurationSeconds: Math.round(duration / 1000),
    acquireTime: isNewTerm ? now : acquireTime,
    renewTime: now,
    leaseTransitions: leaseTransitions + Number(isNewTerm),
  };
  return annotated(
    { ...lease, spec },
    {
      [fenceAnnotation]: fenceText('requested', { spec }),
      [intervalAnnotation]: renewInterval?.toString(),
      [standbyAnnotation]: hasStandby ? 'true' : undefined,
      ...(lease.metadata.namespace === 'kube-system' && { [versionAnnotation]: String(PROTOCOL_VERSION) }),
    },
  );
}

export function released(lease: Lease): Lease {
  return annotated(
    { ...lease, spec: { ...lease.spec, holderIdentity: '', leaseDurationSeconds: 1 } },
    { [fenceAnnotation]: undefined, [intervalAnnotation]: undefined, [standbyAnnotation]: undefined },
  );
}

export function withStandby(lease: Lease): Lease {
  return annotated(lease, { [standbyAnnotation]: 'true' });
}

export function hasStandby({ metadata }: Written): boolean {
  return metadata.annotations?.[standbyAnnotation] === 'true';
}

/** `undefined` unless the holder is fenced and allows an early takeover. */
export function renewIntervalOf(lease: Lease): Milliseconds | undefined {
  const interval = Number(lease.metadata.annotations?.[intervalAnnotation]);
  return interval > 0 && isFenced(lease) ? interval : undefined;
}

/** A holder that was far ahead may have left objects that this version would misread. What older ones have left is read as ever. */
export function versionSkewOf({ metadata }: Lease): VersionSkewError | undefined {
  const version = metadata.annotations?.[versionAnnotation] ?? '';
  if (isWithinSkew(version) || Number(version) < PROTOCOL_VERSION) return undefined;
  return new VersionSkewError(`the Lease ${metadata.namespace}/${metadata.name}`, version);
}

/** `undefined` removes an annotation. */
function annotated<L extends Written>(lease: L, changes: Readonly<Record<string, string | undefined>>): L {
  const entries = Object.entries({ ...lease.metadata.annotations, ...changes });
  const annotations = Object.fromEntries(entries.filter(([, value]) => value !== undefined));
  return { ...lease, metadata: { ...lease.metadata, annotations } };
}
