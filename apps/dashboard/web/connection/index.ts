export * from './call.ts';
export * from './hooks.ts';
export { type Subscription, subscribe } from './live.ts';
export * from './status.ts';
