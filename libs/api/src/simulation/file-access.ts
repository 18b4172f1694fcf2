import { type Annotations, parseJson } from './simulation-annotations.ts';

/** Key of a container's CRI annotations under which our kubelet sends a `FileAccess`, as JSON. */
export const fileAccessKey = 'orrery.dev/file-access';

/** The permission bits that a container's user has on the files at or below each path. The longest path decides, and other files have all bits. */
export type FileAccess = Readonly<Record<string, number>>;

export const permissionBits = { read: 4, execute: 1 } as const;

export function readFileAccess(annotations: Annotations): FileAccess | undefined {
  return parseJson(annotations[fileAccessKey]) as FileAccess | undefined;
}
