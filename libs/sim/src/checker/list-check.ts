import { GrpcError, type MemoryGrpcServer } from '@orrery/grpc';
import { etcdserverpb } from '@orrery/proto/etcd';
import { Violation } from './violation.ts';

const EVERY_KEY = new Uint8Array([0]);
const LIST = etcdserverpb.RangeRequest.fromPartial({
  key: EVERY_KEY,
  rangeEnd: EVERY_KEY,
  keysOnly: true,
  serializable: true,
});

/** Lists a member's keys now, and again at the revision in the response's header. Rejects with `Violation` if the two differ. */
export async function checkList(server: MemoryGrpcServer, member: string): Promise<void> {
  try {
    const now = await server.call(etcdserverpb.KVService.range, LIST);
    const revision = now.header?.revision ?? 0;
    const then = await server.call(etcdserverpb.KVService.range, { ...LIST, revision });
    if (textOf(now) === textOf(then)) return;
    const detail = `${member} listed ${textOf(now)} at revision ${revision}, which has ${textOf(then)}`;
    throw new Violation("a list holds every write up to its header's revision", detail);
  } catch (error) {
    // The member has stopped, or compacted the revision.
    if (!(error instanceof GrpcError)) throw error;
  }
}

function textOf({ kvs }: etcdserverpb.RangeResponse): string {
  return kvs.map(({ key, modRevision }) => `${Buffer.from(key)}@${modRevision}`).join(' ');
}
