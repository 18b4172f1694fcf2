import { type ClusterSpec, decisionsOf, fitToMode, flagText, mapFields } from '@orrery/cluster/basics';

/** What a snapshot file keeps of a specification. The export applies this, and the import again, because the file may come from anybody. */
export function fileSpec(original: ClusterSpec): { spec: ClusterSpec; dropped: string[]; warnings: readonly string[] } {
  const given = mapFields(original, (value) => value ?? undefined);
  const { spec, warnings } = fitToMode('file', given);
  const dropped = decisionsOf('file', given).flatMap(({ field, outcome }) =>
    outcome === 'dropped' ? flagText(field, given) : [],
  );
  // With the default, the file's hostPath volumes and local PVs would mount the files of the host that imports it.
  const mode: ClusterSpec = spec.containers === 'runc' ? { hostPaths: 'node' } : { containers: 'simulated' };
  return { spec: { ...spec, ...mode, controlApi: true }, dropped, warnings };
}
