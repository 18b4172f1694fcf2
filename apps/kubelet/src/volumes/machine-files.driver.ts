import { chown, constants, type FileHandle } from 'node:fs/promises';
import { hasCapability, unmappedIdProblem } from '@orrery/runtime';

/** `O_PATH`: a handle of anything, also of a socket or a link, without opening it. */
export const handleOnly = 0o10000000 | constants.O_NOFOLLOW;

/** Leads to what the handle holds, whatever has become of its name. */
export function pathOf(handle: FileHandle): string {
  return `/proc/${process.pid}/fd/${handle.fd}`;
}

export function isRoot(): boolean {
  return process.getuid?.() === 0;
}

/** Root in an ordinary container may not. */
export function mayMount(): boolean {
  return isRoot() && hasCapability('SYS_ADMIN');
}

export function isMissing(error: unknown): boolean {
  const code = typeof error === 'object' && error !== null && 'code' in error ? error.code : undefined;
  return code === 'ENOENT' || code === 'ENOTDIR';
}

/** Undefined where `reading` finds no such file. */
export function unlessMissing<T>(reading: Promise<T>): Promise<T | undefined> {
  return reading.catch((error: unknown) => (isMissing(error) ? undefined : Promise.reject(error)));
}

export async function changeOwner(path: string, uid: number, gid: number): Promise<void> {
  const problem = unmappedIdProblem(uid, gid);
  if (problem) throw new RangeError(problem);
  await chown(path, uid, gid);
}
