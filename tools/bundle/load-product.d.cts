/**
 * What the entry `name` of the script at the path `bundle` exports. Each entry runs its modules on first use, once in a process.
 * Without a code cache, the first cluster that starts writes one.
 */
export function loadEntry(bundle: string, name: string): object;

/** Call it before `loadEntry` where nothing imports Nest from `node_modules`: a checkout's script then uses the one that it contains. */
export function loadWithOwnNest(bundle: string): void;

/** Whether there is a code cache for this script, this version of Node and its flags. */
export function hasCodeCache(bundle: string): boolean;

/** Writes V8's code of all that has run so far. Node's own compile cache is made before a module runs, and so lacks its functions. */
export function keepCodeCache(bundle: string): void;
