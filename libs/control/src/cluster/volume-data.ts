import type { statev1 } from '@orrery/proto';

/** What a copy needs of the save or restore that it is part of. */
export interface CopyOperation {
  readonly signal: AbortSignal;
  describe(awaited: string): void;
}

/** The files in the volumes of real containers. A snapshot names its copy of them by an id. Methods throw `ApiError`. */
export interface VolumeData {
  /** Copies them under `id` while all containers are frozen, and has `take` read the objects in that moment. */
  save(id: string, operation: CopyOperation, take: () => Promise<statev1.Snapshot>): Promise<statev1.Snapshot>;
  /** Makes the copy that `install` moves into place. It changes nothing that pods use. */
  stage(id: string, operation: CopyOperation): Promise<void>;
  /** Removes all containers, and moves the staged copy into place. It needs no disk space, and may be repeated. The services of nodes do not run. */
  install(id: string): Promise<void>;
  /** The ids of all copies, including incomplete ones. */
  list(): Promise<string[]>;
  remove(id: string): Promise<void>;
  /** Removes what `stage` has made and nobody will install. */
  discardStaged(): Promise<void>;
}
