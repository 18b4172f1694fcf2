import { CompactedError, type KvError } from '@orrery/kv';
import { storagev1 } from '@orrery/proto';

export type StorageResult = NonNullable<storagev1.Response['result']>;

export function errorResult(code: storagev1.Error_Code, message: string, compactRevision = 0): StorageResult {
  return { $case: 'error', value: { code, message, compactRevision } };
}

/** It is not known what became of the request, or nobody is there to take it: ask again. */
export function unavailable(message: string): StorageResult {
  return errorResult(storagev1.Error_Code.CODE_UNAVAILABLE, message);
}

export function tooLarge(): StorageResult {
  return errorResult(storagev1.Error_Code.CODE_TOO_LARGE, 'etcdserver: request is too large');
}

export function tooManyRequests(): StorageResult {
  return errorResult(storagev1.Error_Code.CODE_TOO_MANY_REQUESTS, 'etcdserver: too many requests');
}

export function notLeader(): StorageResult {
  return errorResult(storagev1.Error_Code.CODE_NOT_LEADER, 'etcdserver: not leader');
}

/** The store's revision right after the change was applied; `undefined` for other results. */
export function revisionOfChange(result: storagev1.Response['result']): number | undefined {
  switch (result?.$case) {
    case 'txn':
    case 'compact':
    case 'leaseGrant':
    case 'leaseRevoke':
      return result.value.revision;
    default:
      return undefined;
  }
}

/** The one place where errors of the store become answers. */
export function kvErrorResult(error: KvError): StorageResult {
  const compactRevision = error instanceof CompactedError ? error.compactRevision : 0;
  return errorResult(KV_ERROR_CODES[error.name], error.message, compactRevision);
}

const KV_ERROR_CODES: Record<KvError['name'], storagev1.Error_Code> = {
  CompactedError: storagev1.Error_Code.CODE_COMPACTED,
  FutureRevisionError: storagev1.Error_Code.CODE_FUTURE_REVISION,
  LeaseNotFoundError: storagev1.Error_Code.CODE_LEASE_NOT_FOUND,
  LeaseExistsError: storagev1.Error_Code.CODE_LEASE_EXISTS,
  LeaseTtlTooLargeError: storagev1.Error_Code.CODE_LEASE_TTL_TOO_LARGE,
  KeyNotFoundError: storagev1.Error_Code.CODE_KEY_NOT_FOUND,
  NoSpaceError: storagev1.Error_Code.CODE_NO_SPACE,
  CorruptError: storagev1.Error_Code.CODE_CORRUPT,
  InvalidCommandError: storagev1.Error_Code.CODE_INVALID_ARGUMENT,
};
