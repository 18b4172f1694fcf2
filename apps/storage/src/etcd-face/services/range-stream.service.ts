import { GrpcCode, GrpcError } from '@orrery/grpc';
import { etcdserverpb } from '@orrery/proto/etcd';
import type { MemberRequests } from '../member-requests.ts';
import { KvService } from './kv.service.ts';
import { type Methods, serverStreaming } from './method.ts';

const {
  RangeRequest,
  RangeStreamResponse,
  RangeRequest_SortOrder: Order,
  RangeRequest_SortTarget: Target,
} = etcdserverpb;

/** A chunk ends with the key that makes its keys and values this large. */
const chunkBytes = 1024 * 1024;

/** `Range` in chunks, as etcd serves it from 3.7 on. They come from one read, so a compaction cannot interrupt the stream. */
export function rangeStreamService(requests: MemberRequests): Methods {
  const kv = new KvService(requests);
  return [
    serverStreaming('/etcdserverpb.KV/RangeStream', RangeRequest, RangeStreamResponse, async (request, stream) => {
      mustBeStreamable(request);
      const { range, header } = await kv.range(request);
      let [kvs, bytes]: [typeof range.kvs, number] = [[], 0];
      for (const one of range.kvs) {
        if (bytes >= chunkBytes) {
          if (!stream.send({ rangeResponse: { header: undefined, kvs, more: false, count: 0 } }))
            await stream.drained();
          if (stream.signal.aborted) return;
          [kvs, bytes] = [[], 0];
        }
        kvs.push(one);
        bytes += one.key.length + one.value.length;
      }
      stream.send({ rangeResponse: { header, kvs, more: range.more, count: range.count } });
    }),
  ];
}

function mustBeStreamable(request: etcdserverpb.RangeRequest): void {
  const { sortOrder, sortTarget, minModRevision, maxModRevision, minCreateRevision, maxCreateRevision } = request;
  if (sortOrder !== Order.NONE && (sortOrder !== Order.ASCEND || sortTarget !== Target.KEY))
    throw new GrpcError(GrpcCode.unimplemented, 'RangeStream does not support custom sort orders');
  if (minModRevision || maxModRevision || minCreateRevision || maxCreateRevision)
    throw new GrpcError(GrpcCode.unimplemented, 'RangeStream does not support revision filters');
}
