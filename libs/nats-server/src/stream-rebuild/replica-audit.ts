import { type BlockFiles, BlockFollower } from '../stream-files/block-follower.ts';

const blocksMax = 8;
/** Events that are remembered for a replica that is behind. */
const rememberedMax = 1_000_000;

/**
 * Compares the replicas of one stream on nats-server 2.9, event by event. They can store different events under one sequence and then agree again,
 * which no API of that version shows. Each call reads only what is new.
 */
export class ReplicaAudit {
  private readonly times = new Map<number, bigint>();
  private readonly replicas: readonly BlockFollower[];

  constructor(replicas: readonly BlockFiles[]) {
    this.replicas = replicas.map((files) => new BlockFollower(files, blocksMax));
  }

  async findsDivergence(): Promise<boolean> {
    const { times, replicas } = this;
    for (const replica of replicas) {
      for (const { sequence, time } of await replica.next()) {
        if ((times.get(sequence) ?? time) !== time) return true;
        times.set(sequence, time);
      }
    }
    const compared = Math.min(...replicas.map(({ lastSequence }) => lastSequence));
    for (const sequence of times.keys()) if (sequence < compared || times.size > rememberedMax) times.delete(sequence);
    return false;
  }
}
