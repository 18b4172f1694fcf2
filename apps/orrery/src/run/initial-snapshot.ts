/** In a new data directory: what the cluster begins with. The launcher removes it once it is loaded. */
export const initialSnapshotFile = 'initial.snapshot';
