import { describeGrpcError } from '@orrery/grpc/plugins';

/** A volume cannot be set up yet; the message ends the `FailedMount` event. */
export class VolumeError extends Error {
  override readonly name: string = 'VolumeError';
}

/** A failure of a step that the event names instead of `MountVolume.SetUp`. */
export class VolumeStepError extends VolumeError {
  override readonly name = 'VolumeStepError';
  constructor(
    readonly step: string,
    cause: unknown,
  ) {
    super(describeGrpcError(cause), { cause });
  }
}

/** A volume waits for a controller, which tells the pod about it: there is no event. */
export class VolumePendingError extends VolumeError {
  override readonly name = 'VolumePendingError';
}

/** Names the step in the failure of `work`. */
export function inStep<T>(step: string, work: Promise<T>): Promise<T> {
  return work.catch((error: unknown) => Promise.reject(new VolumeStepError(step, error)));
}
