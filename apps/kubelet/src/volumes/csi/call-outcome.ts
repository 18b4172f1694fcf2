import { GrpcCode, GrpcError } from '@orrery/grpc/plugins';

export function hasCode(error: unknown, ...codes: (keyof typeof GrpcCode)[]): boolean {
  return error instanceof GrpcError && codes.some((code) => GrpcCode[code] === error.code);
}

/** Whether the driver has surely not done, and will not do, what the failed call asked for. */
export function isRefusal(error: unknown): boolean {
  return (
    error instanceof GrpcError &&
    !hasCode(error, 'cancelled', 'deadlineExceeded', 'unavailable', 'resourceExhausted', 'aborted')
  );
}
