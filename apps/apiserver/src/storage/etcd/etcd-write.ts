import { etcdserverpb, type mvccpb } from '@orrery/proto/etcd';

/** What is to be done to a key. `lease`: decimal; `'0'`: none. */
export type KeyChange =
  { readonly kind: 'put'; readonly value: Uint8Array; readonly lease: string } | { readonly kind: 'delete' };

/** A change of one key, made only where the key was last changed at `modRevision`; 0: where it does not exist. */
export interface ConditionalWrite {
  readonly key: Uint8Array;
  readonly modRevision: number;
  readonly change: KeyChange;
  /** Changed with it, whatever stands there. */
  readonly beside?: readonly BesideChange[];
  /** Of a leader's write: a key that must have this value. */
  readonly term?: { readonly key: Uint8Array; readonly value: Uint8Array } | undefined;
}

export interface BesideChange {
  readonly key: Uint8Array;
  readonly change: KeyChange;
}

const { Compare_CompareResult: Result, Compare_CompareTarget: Target } = etcdserverpb;

/** The write as a transaction that also demands that the fence stands at `fenceVersion`; where it fails it reads the key, the fence and the term. */
export function fencedTransaction(
  { key, modRevision, change, beside = [], term }: ConditionalWrite,
  fenceKey: Uint8Array,
  fenceVersion: number,
): etcdserverpb.TxnRequest {
  return {
    compare: [
      compare(key, Target.MOD, { $case: 'modRevision', value: modRevision }),
      compare(fenceKey, Target.VERSION, { $case: 'version', value: fenceVersion }),
      ...(term ? [compare(term.key, Target.VALUE, { $case: 'value', value: term.value })] : []),
    ],
    success: [
      { request: operation(key, change) },
      ...beside.map((one) => ({ request: operation(one.key, one.change) })),
    ],
    failure: [readKey(key), readKey(fenceKey), ...(term ? [readKey(term.key)] : [])],
  };
}

/** Moves the fence and reads its new version. */
export function fenceMove(fenceKey: Uint8Array): etcdserverpb.TxnRequest {
  const value = etcdserverpb.PutRequest.fromPartial({ key: fenceKey });
  return { compare: [], success: [{ request: { $case: 'requestPut', value } }, readKey(fenceKey)], failure: [] };
}

function operation(key: Uint8Array, change: KeyChange): NonNullable<etcdserverpb.RequestOp['request']> {
  switch (change.kind) {
    case 'put': {
      const { value, lease } = change;
      return { $case: 'requestPut', value: etcdserverpb.PutRequest.fromPartial({ key, value, lease }) };
    }
    case 'delete':
      return { $case: 'requestDeleteRange', value: etcdserverpb.DeleteRangeRequest.fromPartial({ key }) };
    default:
      return change satisfies never;
  }
}

export function compare(
  key: Uint8Array,
  target: etcdserverpb.Compare_CompareTarget,
  targetUnion: etcdserverpb.Compare['targetUnion'],
): etcdserverpb.Compare {
  return { key, target, result: Result.EQUAL, targetUnion, rangeEnd: new Uint8Array(0) };
}

export function readKey(key: Uint8Array): etcdserverpb.RequestOp {
  return { request: { $case: 'requestRange', value: etcdserverpb.RangeRequest.fromPartial({ key }) } };
}

/** The key that the read at `index` of a transaction has found. */
export function rangeAt({ responses }: etcdserverpb.TxnResponse, index: number): mvccpb.KeyValue | undefined {
  const response = responses[index]?.response;
  return response?.$case === 'responseRange' ? response.value.kvs[0] : undefined;
}
