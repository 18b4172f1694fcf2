export * from './server/grpc-error.ts';
export type * from './server/grpc-handlers.ts';
export { type GrpcMethod, MemoryGrpcServer, type MemoryStream } from './server/memory-grpc-server.ts';
export { serveGrpc } from './server/serve-grpc.driver.ts';
