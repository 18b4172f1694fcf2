import { isJetStreamError } from './jet-stream-api.ts';

/** The broker reserves what a stream may hold. Where the disk or the account has no room for that, the stream gets half of it, and so on down to this. */
export const BYTES_MIN = 8 * 1024 * 1024;

/** What a stream takes of the broker. */
export interface Room {
  readonly bytesMax: number;
  readonly replicas: number;
}

/** Calls `change` with as many bytes as the broker has room for, and with a replica less while one of its servers is away. */
export async function withRoom(wanted: Room, change: (room: Room) => Promise<void>): Promise<void> {
  for (let room: Room | undefined = wanted; ;) {
    try {
      return await change(room);
    } catch (error) {
      room = smallerRoom(room, wanted, error);
      if (room === undefined) throw error;
    }
  }
}

export function lacksRoom(error: unknown): boolean {
  const kinds = ['insufficientStorage', 'accountLimitsExceeded', 'streamTooLarge'] as const;
  return kinds.some((kind) => isJetStreamError(error, kind));
}

/** The server or the account has no replicas. A single leaf node has a cluster name too. */
export function isUnreplicated(error: unknown): boolean {
  return isJetStreamError(error, 'notClustered') || isJetStreamError(error, 'noTierForReplicas');
}

function smallerRoom({ bytesMax, replicas }: Room, wanted: Room, error: unknown): Room | undefined {
  if (isUnreplicated(error) && replicas > 1) return { bytesMax, replicas: 1 };
  // Several servers give one response for a missing server and for missing room.
  const isUnplaced = isJetStreamError(error, 'noPeers') || isJetStreamError(error, 'insufficientResources');
  if (isUnplaced && replicas > 2) return { bytesMax, replicas: replicas - 1 };
  if (bytesMax <= BYTES_MIN || !(isUnplaced || lacksRoom(error))) return undefined;
  return { bytesMax: Math.max(BYTES_MIN, Math.floor(bytesMax / 2)), replicas: wanted.replicas };
}
