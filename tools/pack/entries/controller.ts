/** The SDK, and what a controller needs that runs outside of a test: a host, and where its lines go. */
export * from '@orrery/controller';
export * from '@orrery/operator';
export { createLogger, forEachBounded, type Host, type Logger, systemHost } from '@orrery/runtime';
