import type { Pod } from '@orrery/api/objects';
import type { Signal, StarvedResource } from '../configuration/eviction-policy.ts';

/** How much the node has of something. */
export interface Supply {
  readonly available: number;
  readonly capacity: number;
}

/** A signal that cannot be measured is left out, and meets no threshold. */
export type Supplies = Partial<Record<Signal, Supply>>;

/** Bytes and counts that a pod uses. Ephemeral storage is writable layers, logs, and emptyDirs on disk. */
export interface PodConsumption {
  readonly pod: Pod;
  readonly total: Readonly<Record<StarvedResource, number>>;
  /** By name. */
  readonly containers: ReadonlyMap<string, Readonly<Partial<Record<StarvedResource, number>>>>;
  readonly emptyDirBytes: ReadonlyMap<string, number>;
}
