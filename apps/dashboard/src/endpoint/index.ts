export * from './context.ts';
export * from './endpoint.ts';
export * from './frames.ts';
export * from './input.ts';
export * from './problem.ts';
