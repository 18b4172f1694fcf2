import { encodeMessage, registryv1 } from '@orrery/proto';
import { causeKey } from '@orrery/registry-log';
import { apiServerUser } from '../authentication/user-info.ts';
import type { BesideKey } from './key-value-store.ts';

/** Stores a write's cause in its transaction. */
export function causeBeside(cause: registryv1.Cause | undefined): BesideKey[] {
  return cause === undefined ? [] : [{ key: causeKey, value: encodeMessage(registryv1.Cause, cause) }];
}

/** Of what the API server writes on its own account. */
export function ownCause(verb: string, subresource = '', subject = 0): registryv1.Cause {
  return registryv1.Cause.fromPartial({
    user: apiServerUser.name,
    controller: 'apiserver',
    verb,
    subresource,
    subject,
  });
}
