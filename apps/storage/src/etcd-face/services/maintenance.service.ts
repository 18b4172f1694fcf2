import { GrpcCode, GrpcError } from '@orrery/grpc';
import { etcdserverpb } from '@orrery/proto/etcd';
import type { Backup } from '../../backup/backup.ts';
import { ETCD_VERSION, STORAGE_VERSION } from '../etcd-version.ts';
import type { MemberRequests } from '../member-requests.ts';
import { alarmMember, alarmText, alarmType } from '../translation/alarms.ts';
import { identifierOf } from '../translation/identifiers.ts';
import { memberNamed } from './cluster.service.ts';
import { type Methods, serverStreaming, unary } from './method.ts';

export interface MaintenanceParts {
  readonly requests: MemberRequests;
  readonly leads: () => boolean;
  readonly backup: () => Promise<Backup>;
}

/** As etcd says it to whoever compares hashes. */
const NEVER_COMPACTED = -1;

export function maintenanceService({ requests, leads, backup }: MaintenanceParts): Methods {
  const path = '/etcdserverpb.Maintenance';
  const pb = etcdserverpb;
  return [
    unary(`${path}/Alarm`, pb.AlarmRequest, pb.AlarmResponse, async ({ action, memberID, alarm }) => {
      const member = memberID === '0' ? '' : await memberNamed(requests, memberID);
      const value = { action: action as number, member, type: alarmType(alarm) };
      const { value: answer } = await requests.ask({ $case: 'alarm', value });
      // As etcd, without a header.
      return { header: undefined, alarms: answer.alarms.map(alarmMember) };
    }),
    unary(`${path}/Status`, pb.StatusRequest, pb.StatusResponse, async () => {
      const { value, header } = await requests.ask({ $case: 'status', value: {} });
      return {
        header,
        version: ETCD_VERSION,
        storageVersion: STORAGE_VERSION,
        dbSize: value.bytesAllocated,
        dbSizeInUse: value.bytesUsed,
        dbSizeQuota: value.quotaBytes,
        leader: value.leader === '' ? '0' : identifierOf(value.leader),
        raftIndex: value.raftIndex,
        raftAppliedIndex: value.raftApplied,
        raftTerm: value.raftTerm,
        errors: [...value.alarms.map(alarmText), ...(value.leader === '' ? ['etcdserver: no leader'] : [])],
        isLearner: value.isLearner,
      };
    }),
    // Storage gives freed memory back without being asked; there is no file to be rewritten.
    unary(`${path}/Defragment`, pb.DefragmentRequest, pb.DefragmentResponse, async () => {
      const { header } = await requests.ask({ $case: 'status', value: {} });
      return { header: { ...header, revision: 0 } };
    }),
    unary(`${path}/Hash`, pb.HashRequest, pb.HashResponse, async () => {
      const { value, header } = await requests.ask({ $case: 'hash', value: { revision: 0 } });
      return { header, hash: value.hash };
    }),
    unary(`${path}/HashKV`, pb.HashKVRequest, pb.HashKVResponse, async ({ revision }) => {
      const { value, header } = await requests.ask({
        $case: 'hash',
        value: { revision: Math.max(0, revision) },
      });
      return {
        header,
        ...value,
        compactRevision: value.compactRevision === 0 ? NEVER_COMPACTED : value.compactRevision,
      };
    }),
    // As etcd: only the leader itself is asked, so that nobody moves the leadership of a cluster that has just elected another.
    unary(`${path}/MoveLeader`, pb.MoveLeaderRequest, pb.MoveLeaderResponse, async ({ targetID }) => {
      if (!leads()) throw new GrpcError(GrpcCode.failedPrecondition, 'etcdserver: not leader');
      const { value } = await requests.ask({ $case: 'memberList', value: { linearizable: true } });
      const target = value.members.find(({ name }) => identifierOf(name) === targetID);
      if (target === undefined || target.isLearner) {
        throw new GrpcError(GrpcCode.failedPrecondition, 'etcdserver: bad leader transferee');
      }
      const { header } = await requests.ask({ $case: 'moveLeader', value: { target: target.name } });
      return { header: { ...header, revision: 0 } };
    }),
    unary(`${path}/Downgrade`, pb.DowngradeRequest, pb.DowngradeResponse, async () => {
      throw new GrpcError(GrpcCode.unimplemented, 'unknown method Downgrade for service etcdserverpb.Maintenance');
    }),
    serverStreaming(`${path}/Snapshot`, pb.SnapshotRequest, pb.SnapshotResponse, async (_request, stream) => {
      const file = await backup();
      let remaining = file.bytes;
      for await (const blob of file.chunks()) {
        if (stream.signal.aborted) return;
        remaining -= blob.length;
        const header = requests.header(file.revision, 0);
        const message = { header, remainingBytes: remaining, blob, version: ETCD_VERSION };
        if (!stream.send(message)) await stream.drained();
      }
    }),
  ];
}
