/** A group with one of its versions. */
export interface GroupVersion {
  /** The API group; empty for the core group. */
  readonly group: string;
  /** Without the group: `v1`. */
  readonly version: string;
}

/** The `apiVersion` of a group version: group and version with a slash, or only the version for the core group. */
export function apiVersionOf(info: GroupVersion): string {
  return info.group === '' ? info.version : `${info.group}/${info.version}`;
}

/** Undoes `apiVersionOf`; `undefined` for a text with more than one slash. */
export function parseApiVersion(apiVersion: string): GroupVersion | undefined {
  const parts = apiVersion.split('/');
  if (parts.length === 1) return { group: '', version: apiVersion };
  const [group = '', version = ''] = parts;
  return parts.length === 2 ? { group, version } : undefined;
}
