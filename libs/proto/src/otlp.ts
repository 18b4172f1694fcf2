/** The OpenTelemetry protocol, for traces and logs. Times are `bigint` nanoseconds. */
export * from './generated/otlp/common.ts';
export * from './generated/otlp/logs.ts';
export * from './generated/otlp/rpc_status.ts';
export * from './generated/otlp/trace.ts';
export * from './otlp-values.ts';
