export * from './cri.ts';
export { callUnary, forwardingCri, type UnaryMethod } from './cri-methods.ts';
export * from './cri-signals.ts';
export * from './cri-values.ts';
export * from './image-annotations.ts';
export * from './image-reference.ts';
export * from './in-process-cri-endpoint.ts';
export * from './unix-socket-cri-endpoint.ts';
