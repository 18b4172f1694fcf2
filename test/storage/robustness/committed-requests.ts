import { raftv1, storagev1 } from '@orrery/proto';
import { MemoryLogger, systemHost } from '@orrery/runtime';
import { readDataFormat } from '../../../apps/storage/src/data-folder/data-format.ts';
import { decodeCommand } from '../../../apps/storage/src/state-machine/log-command.ts';
import { readSegments } from '../../../apps/storage/src/wal/wal-reader.ts';
import { WalReplay } from '../../../apps/storage/src/wal/wal-replay.ts';
import { clusterName } from './service-cluster.ts';
import type { ServiceMember } from './service-member.ts';

const { Compare_Target: Target, Compare_Result: Result } = storagev1;

/**
 * The clients' requests in the WALs of stopped members, in the order of the Raft log and in the form of `go/committed.go`. All members must have applied
 * `appliedIndex`. Throws if two WALs differ. `undefined` if an entry is in none, because every member has installed a snapshot.
 */
export async function committedRequests(
  members: readonly ServiceMember[],
  appliedIndex: number,
): Promise<object[] | undefined> {
  const log = new Map<number, raftv1.Entry>();
  for (const member of members) {
    for (const entry of await entriesOf(member)) {
      if (entry.index > appliedIndex) break;
      const { term, data } = log.get(entry.index) ?? entry;
      if (term !== entry.term || Buffer.compare(data, entry.data) !== 0)
        throw new Error(`the applied entry ${entry.index} of ${member.name} differs from another member's`);
      log.set(entry.index, entry);
    }
  }
  if (log.size < appliedIndex) return undefined;
  const requests = [...log.values()].sort((one, other) => one.index - other.index).flatMap(requestOf);
  // A request that the bus has duplicated counts once.
  const seen = new Set<string>();
  return requests.filter(({ requestId: id }) => id === '' || (!seen.has(id) && seen.add(id))).flatMap(modelRequest);
}

async function entriesOf({ name, directory }: ServiceMember): Promise<raftv1.Entry[]> {
  const { disk } = systemHost({ dataFolder: directory, logger: new MemoryLogger() });
  const format = await readDataFormat(disk, { cluster: clusterName, member: name, folder: directory });
  if (format.kind !== 'current') throw new Error(`${name} has no WAL`);
  const replay = new WalReplay({ index: 0, term: 0 });
  await readSegments(disk, format.identity, replay);
  return replay.entries;
}

function requestOf({ type, data }: raftv1.Entry): storagev1.Request[] {
  const command = type === raftv1.Entry_Type.TYPE_CONFIGURATION ? undefined : decodeCommand(data);
  if (command === undefined) return [];
  if (command.kind !== 'request') throw new Error(`etcd's model has nothing like ${command.kind}`);
  return [command.request];
}

function modelRequest({ operation }: storagev1.Request): object[] {
  switch (operation?.$case) {
    case 'txn': {
      const { compare, success, failure } = operation.value;
      const branches = { success: success.map(modelOperation), failure: failure.map(modelOperation) };
      return [{ type: 'txn', compare: compare.map(modelCondition), ...branches }];
    }
    case 'leaseGrant':
    case 'leaseRevoke':
      return [{ type: operation.$case, lease: operation.value.id }];
    case 'compact':
      return [{ type: 'compact', revision: operation.value.revision }];
    case 'publishMember':
      return [];
    default:
      throw new Error(`the log has a request that no client has sent: ${JSON.stringify(operation)}`);
  }
}

function modelCondition({ key, target, result, number }: storagev1.Compare): object {
  if (result === Result.RESULT_EQUAL && target === Target.TARGET_VERSION)
    return { key: text(key), expectedVersion: number };
  if (result === Result.RESULT_EQUAL && target === Target.TARGET_MOD_REVISION)
    return { key: text(key), expectedRevision: number };
  throw new Error(`the log has a comparison that no client has sent: target ${target}, result ${result}`);
}

function modelOperation({ operation }: storagev1.Operation): object {
  switch (operation?.$case) {
    case 'range':
      return { type: 'range-operation', key: text(operation.value.key), end: text(operation.value.rangeEnd) };
    case 'put': {
      const { key, value, lease } = operation.value;
      return { type: 'put-operation', key: text(key), value: text(value), lease };
    }
    case 'deleteRange':
      return { type: 'delete-operation', key: text(operation.value.key) };
    default:
      throw new Error(`the log has an operation that no client has sent: ${operation?.$case}`);
  }
}

function text(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString();
}
