export * from './http/bounded-request.ts';
export * from './http/header-limits.ts';
export * from './http/http-connections.ts';
export * from './http/proxy-rules.ts';
export { retryAfterDelay } from './http/retry-after.ts';
export { serverCloser } from './http/server-closer.ts';
export { systemCas } from './http/system-cas.ts';
export * from './http/upgrade-aware-message.ts';
export { hostOf, isLoopback, portOf } from './http/url-address.ts';
