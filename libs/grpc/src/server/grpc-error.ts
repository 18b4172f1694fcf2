import { errorMessage } from '@orrery/runtime';

/** gRPC's status codes. */
export const GrpcCode = {
  ok: 0,
  cancelled: 1,
  unknown: 2,
  invalidArgument: 3,
  deadlineExceeded: 4,
  notFound: 5,
  alreadyExists: 6,
  permissionDenied: 7,
  resourceExhausted: 8,
  failedPrecondition: 9,
  aborted: 10,
  outOfRange: 11,
  unimplemented: 12,
  internal: 13,
  unavailable: 14,
  dataLoss: 15,
  unauthenticated: 16,
} as const;

export type GrpcCode = (typeof GrpcCode)[keyof typeof GrpcCode];

/** The call ends with this status; the message goes to the client as it is. */
export class GrpcError extends Error {
  override readonly name = 'GrpcError';
  constructor(
    readonly code: GrpcCode,
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

/** What a client is told of an error that no handler foresaw. */
export function asGrpcError(error: unknown): GrpcError {
  if (error instanceof GrpcError) return error;
  return new GrpcError(GrpcCode.unknown, errorMessage(error), { cause: error });
}

/** An error in the words of Go's gRPC, which events and statuses quote; other errors give their message. */
export function describeGrpcError(error: unknown): string {
  if (!(error instanceof GrpcError)) return errorMessage(error);
  return `rpc error: code = ${grpcCodeName(error.code)} desc = ${error.message}`;
}

/** As Go's gRPC spells it: `NotFound`. */
export function grpcCodeName(code: number): string {
  const [name = 'unknown'] = Object.entries(GrpcCode).find(([, known]) => known === code) ?? [];
  if (name === 'ok') return 'OK';
  return name === 'cancelled' ? 'Canceled' : name.charAt(0).toUpperCase() + name.slice(1);
}
