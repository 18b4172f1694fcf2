import { ApiError, codeOf } from '@orrery/api/objects';
import { ApiUnreachableError, type ClusterAccess } from '@orrery/client';
import { WaitTimeoutError } from '../../channels/admin/wait-timeout.ts';
import { JoinError, UnavailableError } from './join-error.ts';
import { clockRemedy } from './skew-warnings.driver.ts';

const newToken = 'orrery token create prints a new join command';

/** Why a joining host's request has failed, with the remedy. */
export function apiFailure({ server, bearerToken }: ClusterAccess, cause: Error): JoinError {
  const permanent = (reason: string) => new JoinError(`${server}: ${reason}`, { cause });
  const temporary = (reason: string) => new UnavailableError(`${server}: ${reason}`, { cause });
  if (cause instanceof ApiError) {
    const status = codeOf(cause);
    if (status === 401)
      return permanent(`the ${bearerToken ? 'token' : 'certificate'} is unknown or has expired; ${newToken}`);
    return (status >= 500 || status === 429 ? temporary : permanent)(cause.message);
  }
  if (!(cause instanceof ApiUnreachableError || cause instanceof WaitTimeoutError)) return permanent(cause.message);
  const { code, message } = (cause.cause ?? cause) as NodeJS.ErrnoException;
  switch (code) {
    case 'CERT_NOT_YET_VALID':
    case 'CERT_HAS_EXPIRED':
      return temporary(`its ${message} by this host's clock; ${clockRemedy}`);
    case 'ERR_TLS_CERT_ALTNAME_INVALID':
      return permanent(`${message}; use a server's --node-ip, or add this name with orrery up --tls-san`);
    case 'CERT_SIGNATURE_FAILURE':
    case 'SELF_SIGNED_CERT_IN_CHAIN':
    case 'UNABLE_TO_VERIFY_LEAF_SIGNATURE':
      return permanent(`${message}; if the cluster was created anew, ${newToken}`);
    default:
      return temporary(
        `${message || code}; check that a server runs there, and that firewalls allow TCP port ${new URL(server).port || 443}`,
      );
  }
}
