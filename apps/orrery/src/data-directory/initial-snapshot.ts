/** In a new data directory: what the cluster begins with. The launcher removes it once it is loaded. */
export const initialSnapshotFile = 'initial.snapshot';

/** In the data directory of an imported cluster: the names of the nodes that have a kubelet, one a line. */
export const importedNodesFile = 'imported-nodes.txt';

/** The user's mirrors and credentials of registries. */
export const runtimeOptionsFile = 'container-runtime.json';
