import type { storagev1 } from '@orrery/proto';
import type { Disk, Milliseconds } from '@orrery/runtime';
import type { DataCopy, ServiceContext } from '@orrery/service';
import { askMember } from '../key-value-service/ask-member.ts';
import type { StorageMember } from '../storage-member.ts';

/** With fewer, the others are no quorum. */
const votersMin = 3;
/** A follower of a busy leader is always a little behind. */
const catchUpTimeout: Milliseconds = 2_000;
const pollInterval: Milliseconds = 100;

/** A member's data, for the fault `disk-corrupt`. */
export class MemberCopy implements DataCopy {
  readonly disk: Disk;

  constructor(
    private readonly member: StorageMember,
    private readonly context: ServiceContext,
  ) {
    this.disk = context.host.disk;
  }

  async obstacle(): Promise<string | undefined> {
    const { raftStatus } = this.member;
    if (raftStatus === undefined) return 'this member is not running';
    const { voters, learners } = raftStatus.configuration;
    if (voters.length < votersMin)
      return `storage has ${voters.length === 1 ? 'only one member' : `${voters.length} voters`}, and a repair needs ${votersMin}, as with --topology ha`;
    if (learners.length > 0) return `${learners.join(', ')} is still a learner`;
    const statuses = await Promise.all(voters.map((voter) => this.statusOf(voter)));
    const silent = voters.filter((_, index) => statuses[index] === undefined);
    if (silent.length > 0) return `${silent.join(', ')} does not respond`;
    if (statuses.some((status) => status?.alarms.length)) return 'storage has an alarm';
    const commit = Math.max(...statuses.map((status) => status?.raftIndex ?? 0));
    return (await this.isReplicated(commit)) ? undefined : 'a member is behind';
  }

  stop(): Promise<void> {
    return this.member.stop({ handOver: true });
  }

  start(): Promise<void> {
    return this.member.start();
  }

  /** What the member's state is restored from: its WAL segments and its newest snapshot. */
  async files(): Promise<string[]> {
    const filesIn = async (directory: string, suffix: string) =>
      (await this.disk.list(directory)).filter((name) => name.endsWith(suffix)).map((name) => `${directory}/${name}`);
    return [...(await filesIn('log', '.wal')), ...(await filesIn('snapshots', '.snapshot')).slice(-1)];
  }

  /** Only the leader knows what is on the members' disks: a follower applies entries before it has synced them. */
  private async isReplicated(commit: number): Promise<boolean> {
    const { clock, timers } = this.context.host;
    for (const deadline = clock.monotonic() + catchUpTimeout; clock.monotonic() < deadline;) {
      const { leader } = this.member;
      const status = leader === '' ? undefined : await this.statusOf(leader);
      if ((status?.raftReplicated ?? 0) >= commit) return true;
      await timers.sleep(pollInterval);
    }
    return false;
  }

  private async statusOf(member: string): Promise<storagev1.StatusResponse | undefined> {
    const result = await askMember(this.context, member, { $case: 'status', value: {} }, catchUpTimeout);
    return result?.$case === 'status' ? result.value : undefined;
  }
}
