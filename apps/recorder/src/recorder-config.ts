import type { Milliseconds } from '@orrery/runtime';

export interface RecorderConfig {
  /** Size of the recording on disk, after compression. The oldest part is removed first. Default: 256 MiB. */
  readonly bytesMax?: number;
  /** Older history is removed. Default: 24 hours. */
  readonly ageMaxMs?: Milliseconds;
}

export const defaultRecorderConfig: Required<RecorderConfig> = {
  bytesMax: 256 * 1024 * 1024,
  ageMaxMs: 24 * 3_600_000,
};
