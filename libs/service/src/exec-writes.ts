/**
 * Folders on a simulated runtime's disk, with one `orrery.state.v1.ExecWrites` for each pod uid. The runtime keeps `current`. A restore fills
 * `restored`, from which the runtime takes a pod's file when it recreates the pod.
 */
export const execWritesFolders = { current: 'exec-writes', restored: 'restored-exec-writes' } as const;

/** Whether a pod's uid can be the name of such a file. That of a snapshot or an import may be any text. */
export function isPlainUid(uid: string): boolean {
  return /^[\w-]{1,128}$/.test(uid);
}
