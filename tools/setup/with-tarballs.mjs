/**
 * A lockfile that also says where on `registry` each package lies. Ours names no registry, so npm would first read the list of all versions of
 * each package, which takes longer than the rest of the installation. The checksums stay, and npm checks them.
 */
export function withTarballs(lockfile, registry) {
  const entries = Object.entries(lockfile.packages).map(([folder, entry]) => {
    if (entry.integrity === undefined || entry.resolved !== undefined) return [folder, entry];
    const name = entry.name ?? folder.split('node_modules/').at(-1);
    const resolved = `${registry.replace(/\/$/, '')}/${name}/-/${name.split('/').at(-1)}-${entry.version}.tgz`;
    return [folder, { ...entry, resolved }];
  });
  return { ...lockfile, packages: Object.fromEntries(entries) };
}
