import { GrpcCode, GrpcError } from '@orrery/grpc';
import { storagev1 } from '@orrery/proto';
import { v3electionpb } from '@orrery/proto/etcd';
import type { WaitingLine } from '../concurrency/waiting-line.ts';
import type { MemberRequests } from '../member-requests.ts';
import { leaseOrDefault } from './lock.service.ts';
import { type Methods, serverStreaming, unary } from './method.ts';

/** etcd's election service: the same line of keys that clients form by themselves; who stands in front leads. */
export function electionService(line: WaitingLine, requests: MemberRequests): Methods {
  const path = '/v3electionpb.Election';
  const pb = v3electionpb;
  return [
    unary(`${path}/Campaign`, pb.CampaignRequest, pb.CampaignResponse, async (request, { signal }) => {
      const { name, value } = request;
      const lease = await leaseOrDefault(requests, request.lease);
      const place = await line.join(name, lease, value);
      if (!place.isNew) await line.whileMine(place, putOf(place.key, value, lease));
      const header = await line.untilFirst(place, signal);
      return { header, leader: { name, key: place.key, rev: place.revision, lease } };
    }),
    unary(`${path}/Proclaim`, pb.ProclaimRequest, pb.ProclaimResponse, async ({ leader, value }) => {
      const { key, rev, lease } = mustBe(leader);
      const { succeeded, header } = await line.whileMine({ key, revision: rev }, putOf(key, value, lease));
      if (!succeeded) throw new GrpcError(GrpcCode.unknown, 'election: not leader');
      return { header };
    }),
    unary(`${path}/Leader`, pb.LeaderRequest, pb.LeaderResponse, async ({ name }) => {
      const { kv, header } = await line.first(name);
      if (kv === undefined) throw new GrpcError(GrpcCode.unknown, 'election: no leader');
      return { header, kv };
    }),
    unary(`${path}/Resign`, pb.ResignRequest, pb.ResignResponse, async ({ leader }) => {
      const { key, rev } = mustBe(leader);
      return { header: await line.leave({ key, revision: rev }) };
    }),
    // Each leader and each of its proclamations, as far as nobody is quicker than the reading.
    serverStreaming(`${path}/Observe`, pb.LeaderRequest, pb.LeaderResponse, async ({ name }, stream) => {
      let told = 0;
      while (!stream.signal.aborted) {
        const { kv, header } = await line.first(name);
        if (kv !== undefined && kv.modRevision > told) {
          told = kv.modRevision;
          if (!stream.send({ header, kv })) await stream.drained();
        }
        await line.changed(name, header.revision, stream.signal);
      }
    }),
  ];
}

function mustBe(leader: v3electionpb.LeaderKey | undefined): v3electionpb.LeaderKey {
  if (leader !== undefined) return leader;
  throw new GrpcError(GrpcCode.invalidArgument, '"leader" field must be provided');
}

function putOf(key: Uint8Array, value: Uint8Array, lease: string): storagev1.Operation['operation'] {
  return { $case: 'put', value: storagev1.Put.fromPartial({ key, value, lease }) };
}
