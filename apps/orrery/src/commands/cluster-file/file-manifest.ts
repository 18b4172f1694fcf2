import { storedReleaseChoice } from '@orrery/api/basics';
import { parseJson } from '@orrery/api/simulation';
import { type ClusterSpec, decisionsOf, fitToMode, flagText, mapFields } from '@orrery/cluster/basics';
import type { PortableImage, UsedImage } from '@orrery/container-runtime';
import { ClusterFileError } from './file-format.ts';

/** Both are held in memory. */
export const manifestBytesMax = 32 * 2 ** 20;
export const objectsBytesMax = 2 ** 30;

/**
 * The first section of a snapshot file, as JSON. The snapshot follows, as the data directory stores it. Then come tar archives: one with the volumes if
 * the snapshot has them, one with the layers of `unpacked` if there are any, and one for each of `archived`.
 */
export interface FileManifest {
  /** Of the snapshot. */
  readonly name: string;
  readonly spec: ClusterSpec;
  /** What the original had and the file lacks, such as `--publish`. */
  readonly dropped: readonly string[];
  /** The original came from `orrery import`, so its nodes are the snapshot's. */
  readonly isImported: boolean;
  /** Of the pods and workloads, whether or not the file has their content. */
  readonly images: readonly UsedImage[];
  /** The references that simulated nodes count as loaded. */
  readonly simulatedLoads: readonly string[];
  readonly unpacked: readonly PortableImage[];
  /** The references of loaded images that no node had unpacked. */
  readonly archived: readonly string[];
}

const isText = (value: unknown) => typeof value === 'string';
const listOf = (accepts: (item: unknown) => boolean) => (value: unknown) =>
  Array.isArray(value) && value.every(accepts);
const objectOf = (fields: Record<string, (field: unknown) => boolean>) => (value: unknown) =>
  typeof value === 'object' &&
  value !== null &&
  Object.entries(fields).every(([name, accepts]) => accepts(Reflect.get(value, name)));
const texts = listOf(isText);

const isManifest = objectOf({
  name: isText,
  spec: objectOf({}),
  dropped: texts,
  isImported: (value: unknown) => typeof value === 'boolean',
  images: listOf(objectOf({ reference: isText })),
  simulatedLoads: texts,
  unpacked: listOf(objectOf({ references: texts, repoDigests: texts, manifest: isText, config: isText })),
  archived: texts,
} satisfies Record<keyof FileManifest, unknown>);

/** Checks the shape, but not the specification's fields. `file` is for messages. Throws `ClusterFileError`. */
export function decodeManifest(bytes: Buffer, file: string): FileManifest {
  const manifest = parseJson(bytes.toString());
  if (!isManifest(manifest)) throw new ClusterFileError(`${file} is invalid: its manifest is malformed`);
  const { spec, ...others } = manifest as FileManifest;
  return { ...others, spec: { ...spec, ...storedReleaseChoice(spec) } };
}

/** What a snapshot file keeps of a specification. The export applies this, and the import again, because the file may come from anybody. */
export function fileSpec(original: ClusterSpec): { spec: ClusterSpec; dropped: string[]; warnings: readonly string[] } {
  const given = mapFields(original, (value) => value ?? undefined);
  const { spec, warnings } = fitToMode('file', given);
  const dropped = decisionsOf('file', given).flatMap(({ field, outcome }) =>
    outcome === 'dropped' ? flagText(field, given) : [],
  );
  // The file's hostPath volumes and local PVs must never mount the files of the host that imports it.
  const mode: ClusterSpec = spec.containers === 'runc' ? { hostPaths: 'node' } : { containers: 'simulated' };
  return { spec: { ...spec, ...mode, controlApi: true }, dropped, warnings };
}
