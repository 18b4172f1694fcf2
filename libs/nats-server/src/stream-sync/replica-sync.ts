import { type BlockFiles, BlockFollower } from '../stream-files/block-follower.ts';

/** The newest block may have no event yet. */
const blocksMax = 2;

/** Syncs one server's files of a stream. All callers that arrive during a sync share the next one. */
export class ReplicaSync {
  private readonly follower: BlockFollower;
  private running: Promise<unknown> = Promise.resolve();
  private next: Promise<number> | undefined;

  constructor(
    blocks: BlockFiles,
    private readonly syncFiles: () => Promise<void>,
  ) {
    this.follower = new BlockFollower(blocks, blocksMax);
  }

  /** Resolves with the sequence up to which the stream is on disk. A replica may write an event after its leader has acknowledged it. */
  sync(): Promise<number> {
    this.next ??= this.running.then(() => this.run());
    this.running = this.next.catch(() => undefined);
    return this.next;
  }

  private async run(): Promise<number> {
    this.next = undefined;
    await this.follower.next();
    await this.syncFiles();
    return this.follower.lastSequence;
  }
}
