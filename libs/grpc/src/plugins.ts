/** gRPC between a kubelet and its plugins. Apart from the server, which neither needs. */
export * from './plugin-sockets/memory-plugin-sockets.ts';
export type * from './plugin-sockets/plugin-sockets.ts';
export * from './plugin-sockets/typed-service.ts';
export * from './plugin-sockets/unix-plugin-sockets.driver.ts';
export * from './server/grpc-error.ts';
