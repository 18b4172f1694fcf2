import nodeModule from 'node:module';

export * from 'node:module';

/** Node 20 has no compile cache, and so nothing to write. */
export const flushCompileCache = () => nodeModule.flushCompileCache?.();
