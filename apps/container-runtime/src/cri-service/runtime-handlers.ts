/** Names of the default runtime. Upstream's tests expect `test-handler` of every node. */
export const defaultHandlers: readonly string[] = ['', 'runc', 'test-handler'];

/** OCI runtimes that are a handler of their own name wherever they are installed. */
export const wellKnownRuntimes: readonly string[] = ['crun', 'runsc', 'youki'];
