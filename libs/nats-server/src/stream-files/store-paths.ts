/** The data that a nats-server uses, in its directory. */
export const live = 'jetstream/jetstream';
export const raftGroups = `${live}/$SYS/_js_`;
/** The Raft group that knows which streams and consumers exist. */
export const metaGroup = '_meta_';

/** `root`: `live`, or where such data has been moved. Without `stream`, the directory of all streams. */
export function streamPath(root: string, stream = ''): string {
  return `${root}/$G/streams/${stream}`;
}

/** Of a stream's message files. */
export function blocksPath(stream: string): string {
  return `${streamPath(live, stream)}/msgs`;
}

/** Of the message files among a directory's entries, ascending. */
export function blockNumbers(names: readonly string[]): number[] {
  const numbers = names.flatMap((name) => /^(\d+)\.blk$/.exec(name)?.[1] ?? []).map(Number);
  return numbers.sort((a, b) => a - b);
}
