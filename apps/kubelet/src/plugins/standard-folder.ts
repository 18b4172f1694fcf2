/** Where the manifests of plugins expect the kubelet's folder. Nodes that share a machine cannot all have it there, so each takes the name for its own. */
export const standardFolder = '/var/lib/kubelet';

/** Where a path that a pod or plugin names is on the machine. `folder` is the kubelet's. */
export function pathOnNode(path: string, folder: string): string {
  const isIn = (parent: string) => `${path}/`.startsWith(`${parent}/`);
  return isIn(standardFolder) && !isIn(folder) ? folder + path.slice(standardFolder.length) : path;
}
