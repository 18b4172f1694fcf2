import { join } from 'node:path';
import { badRequest } from '@orrery/api/objects';
import type { ClusterLayout } from '@orrery/cluster/basics';
import { driverName } from '@orrery/volume-provisioner';

/** Among the nodes, whose files keep the owners and modes that containers gave them. No node's name begins with a dot. */
export function copiesFolder(root: string, kind: 'saved' | 'staged'): string {
  return join(root, 'nodes', `.${kind}-volumes`);
}

/** Has a directory for each node, and in that one for each of `volumePlaces`. The id comes from a file. Throws `ApiError`. */
export function copyFolder(root: string, kind: 'saved' | 'staged', id: string): string {
  if (!/^[a-z0-9][\w.-]*$/.test(id)) throw badRequest(`${JSON.stringify(id)} is not the name of saved volumes`);
  return join(copiesFolder(root, kind), id);
}

/** The directories of a node that a restore replaces, by their names in a copy. */
export function volumePlaces(layout: ClusterLayout, node: string) {
  const { pods: kubelet, podLogs } = layout.node(node);
  return {
    volumes: join(kubelet, 'plugins', driverName, 'volumes'),
    records: join(layout.service(`volume-provisioner-${node}`), 'volumes'),
    'host-paths': join(kubelet, 'host-paths'),
    /** A copy has only the emptyDir volumes, and what `PodFolders.saved` names. */
    pods: join(kubelet, 'pods'),
    /** Empty in a copy. */
    mounts: join(kubelet, 'plugins', 'kubernetes.io', 'csi'),
    /** A copy has only those of finished containers. */
    logs: podLogs,
  };
}
