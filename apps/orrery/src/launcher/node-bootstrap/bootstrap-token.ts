import type { Draft, Secret } from '@orrery/api/objects';
import { formatTime, type Ids, type Milliseconds } from '@orrery/runtime';

/** The group of tokens with which machines may become nodes. */
export const joiningGroup = 'system:bootstrappers:orrery:nodes';

/** The group of tokens with which hosts may become servers, and so get the cluster's keys. */
export const serverGroup = 'system:bootstrappers:orrery:servers';

/** A bootstrap token in upstream's form, and the Secret that makes it valid until `expiry`. */
export function newBootstrapToken(
  ids: Ids,
  expiry: Milliseconds,
  group = joiningGroup,
): { token: string; secret: Draft<Secret> } {
  const word = (length: number) =>
    BigInt(`0x${Buffer.from(ids.bytes(32)).toString('hex')}`)
      .toString(36)
      .slice(-length);
  const [id, secret] = [word(6), word(16)];
  return {
    token: `${id}.${secret}`,
    secret: {
      metadata: { namespace: 'kube-system', name: `bootstrap-token-${id}` },
      type: 'bootstrap.kubernetes.io/token',
      stringData: {
        'token-id': id,
        'token-secret': secret,
        expiration: formatTime(expiry),
        'usage-bootstrap-authentication': 'true',
        'auth-extra-groups': group,
      },
    },
  };
}
