import type { GrpcMethod } from '@orrery/grpc';
import { storagev1 } from '@orrery/proto';
import { etcdserverpb } from '@orrery/proto/etcd';
import type { Asked, Operation } from './storage-client.ts';

/** Sends one request, and resolves with the first response, also of a streaming method. */
export type EtcdCall = <Request, Response>(
  method: GrpcMethod<Request, Response> & { readonly requestStream: boolean },
  request: Request,
) => Promise<Response>;

/** Makes a request of the storage clients through etcd's API. Every revision is that of the response's header. Rejects as `call` does. */
export async function askEtcd(operation: Operation, call: EtcdCall): Promise<Omit<Asked, 'member'>> {
  const { KVService, LeaseService, RangeRequest } = etcdserverpb;
  switch (operation.$case) {
    case 'range': {
      const { sortOrder, sortTarget, ...range } = operation.value;
      const { header, kvs, more, count } = await call(KVService.range, RangeRequest.fromPartial(range));
      const revision = revisionOf(header);
      return { revision, result: { $case: 'range', value: { kvs, more, count, revision } } };
    }
    case 'txn': {
      const { header, succeeded, responses } = await call(KVService.txn, txnRequest(operation.value));
      const revision = revisionOf(header);
      const results = responses.map(operationResult);
      return { revision, result: { $case: 'txn', value: { succeeded, results, revision } } };
    }
    case 'leaseGrant': {
      const { id, ttlSeconds } = operation.value;
      const { header, ID, TTL } = await call(LeaseService.leaseGrant, { ID: id, TTL: ttlSeconds });
      return { revision: revisionOf(header), result: { $case: 'leaseGrant', value: { id: ID, ttlSeconds: TTL } } };
    }
    case 'leaseRevoke': {
      const { header } = await call(LeaseService.leaseRevoke, { ID: operation.value.id });
      return { revision: revisionOf(header), result: { $case: 'leaseRevoke', value: {} } };
    }
    case 'leaseKeepAlive': {
      const { header, TTL } = await call(LeaseService.leaseKeepAlive, { ID: operation.value.id });
      return { revision: revisionOf(header), result: { $case: 'leaseKeepAlive', value: { ttlSeconds: TTL } } };
    }
    default:
      throw new Error(`${operation.$case} is not asked through etcd's API here`);
  }
}

function revisionOf(header: etcdserverpb.ResponseHeader | undefined): number {
  return header?.revision ?? 0;
}

/** Only what the storage clients ask for: comparisons of versions, puts and deletions of single keys. */
function txnRequest({ compare, success }: storagev1.TxnRequest): etcdserverpb.TxnRequest {
  const { Compare_CompareResult: Result, Compare_CompareTarget: Target } = etcdserverpb;
  return etcdserverpb.TxnRequest.fromPartial({
    compare: compare.map(({ key, number }) => ({
      key,
      target: Target.VERSION,
      result: Result.EQUAL,
      targetUnion: { $case: 'version' as const, value: number },
    })),
    success: success.map(({ operation }) => {
      if (operation?.$case === 'put') return { request: { $case: 'requestPut' as const, value: operation.value } };
      if (operation?.$case !== 'deleteRange') throw new Error(`${operation?.$case} in a transaction`);
      return { request: { $case: 'requestDeleteRange' as const, value: operation.value } };
    }),
  });
}

function operationResult({ response }: etcdserverpb.ResponseOp): storagev1.OperationResult {
  if (response?.$case === 'responsePut') {
    return { result: { $case: 'put', value: storagev1.PutResult.fromPartial({ previous: response.value.prevKv }) } };
  }
  if (response?.$case !== 'responseDeleteRange') throw new Error(`${response?.$case} in a transaction's answer`);
  const { deleted: count, prevKvs: deleted } = response.value;
  const value = storagev1.DeleteRangeResult.fromPartial({ count, deleted });
  return { result: { $case: 'deleteRange', value } };
}
