import type { Pod } from '@orrery/api/objects';
import type { PayloadFile } from './volume-driver.ts';

/**
 * A token is for the pod's own user: where all containers run as the same one, it owns the file, and where that or the pod's group is known, nobody
 * else reads it. An owner that the volume names takes precedence.
 */
export function tokenAccess({ spec }: Pod, mode: number, namedOwner?: number): Pick<PayloadFile, 'mode' | 'owner'> {
  if (namedOwner !== undefined) return { mode: 0o600, owner: namedOwner };
  const users = [...(spec.initContainers ?? []), ...spec.containers].map(
    ({ securityContext }) => securityContext?.runAsUser ?? spec.securityContext?.runAsUser,
  );
  const [owner] = users;
  const isShared = owner !== undefined && users.every((user) => user === owner);
  if (!isShared && spec.securityContext?.fsGroup === undefined) return { mode };
  return { mode: 0o600, ...(isShared && { owner }) };
}
