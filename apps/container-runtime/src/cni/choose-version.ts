/** How a network's plugins are called. */
export interface VersionChoice {
  readonly cniVersion: string;
  /** Searched before the other directories of plugins. */
  readonly firstFolder?: string;
}

/**
 * The version of the CNI specification for a network that allows several: its `cniVersion` if possible, and otherwise the highest of its `cniVersions`.
 * A later directory goes first only for a version that the usual order lacks. `supports` says whether all plugins report the version.
 * Without a match the plugins get `cniVersion`, so that their own error reaches the pod.
 */
export async function chooseVersion(
  { cniVersion, cniVersions = [] }: { readonly cniVersion: string; readonly cniVersions?: readonly string[] },
  folders: readonly string[],
  supports: (choice: VersionChoice) => Promise<boolean>,
): Promise<VersionChoice> {
  const others = cniVersions
    .filter((version) => version !== cniVersion)
    .sort((a, b) => b.localeCompare(a, 'en', { numeric: true }));
  if (others.length === 0) return { cniVersion };
  for (const version of [cniVersion, ...others])
    for (const order of [{}, ...folders.slice(1).map((firstFolder) => ({ firstFolder }))])
      if (await supports({ cniVersion: version, ...order })) return { cniVersion: version, ...order };
  return { cniVersion };
}
