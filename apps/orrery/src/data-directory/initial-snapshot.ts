/** In a new data directory: what the cluster begins with. The launcher removes it once it is loaded. */
export const initialSnapshotFile = 'initial.snapshot';

/** In the data directory of an imported cluster: the names of the nodes that have a kubelet, one a line. */
export const importedNodesFile = 'imported-nodes.txt';

/** Exists from the first write of `orrery up --from` until the launcher has loaded the objects. All that the import wrote may be deleted until then. */
export const unfinishedImportFile = 'unfinished-import.json';
