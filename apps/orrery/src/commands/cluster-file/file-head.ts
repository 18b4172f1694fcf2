import { layersOf } from '@orrery/container-runtime';
import { isSealed, openSnapshot, type Snapshot, type SnapshotVault } from '@orrery/control';
import { errorMessage } from '@orrery/runtime';
import { ClusterFileError, type FileDecoder } from './file-format.ts';
import { decodeManifest, type FileManifest, manifestBytesMax, objectsBytesMax } from './file-manifest.ts';
import { hasUnsafeExecWrite, unsafeObject } from './file-objects.ts';

/** The sections of a snapshot file that are read before anything is written. */
export interface FileHead {
  readonly manifest: FileManifest;
  readonly snapshot: Snapshot;
  /** The names of the layers that follow. */
  readonly layers: readonly string[];
}

const snapshotName = /^[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?$/;
const nodeName = /^[a-z0-9][a-z0-9.-]{0,252}$/;

/** Checks all that becomes a path, except the specification. Throws `ClusterFileError`. */
export async function readHead(file: FileDecoder, vault: SnapshotVault | undefined): Promise<FileHead> {
  const manifest = decodeManifest(await file.wholeSection('the manifest', manifestBytesMax), file.name);
  const objects = await file.wholeSection('the list of objects', objectsBytesMax);
  const invalid = (why: string, cause?: unknown) => new ClusterFileError(`${file.name} is invalid: ${why}`, { cause });
  if (isSealed(objects) && !vault)
    throw new ClusterFileError(
      `${file.name} is encrypted; add its original's --encryption-provider-config FILE, or export it with --decrypt`,
    );
  const saved = await openSnapshot(objects, 'their section', vault).catch((cause: unknown) => {
    const problem = `its objects cannot be read: ${errorMessage(cause)}`;
    throw isSealed(objects) ? new ClusterFileError(`${file.name}: ${problem}`, { cause }) : invalid(problem, cause);
  });
  let layers: string[];
  try {
    layers = [...new Set(manifest.unpacked.flatMap(layersOf))];
  } catch (cause) {
    throw invalid(`an image is malformed: ${errorMessage(cause)}`, cause);
  }
  if (!snapshotName.test(manifest.name)) throw invalid('its snapshot has an invalid name');
  if (!saved.nodes.every((node) => nodeName.test(node))) throw invalid('a node has an invalid name');
  const unsafe = unsafeObject(saved);
  if (unsafe !== undefined)
    throw invalid(`the object ${JSON.stringify(unsafe.slice(0, 200))} has an invalid name or path`);
  if (hasUnsafeExecWrite(saved)) throw invalid('a file that an exec wrote in a simulated pod has an invalid path');
  // The name of the copy says which snapshot it belongs to.
  const snapshot = { ...saved, origin: undefined, volumes: saved.volumes ? `${manifest.name}_file` : undefined };
  return { manifest, snapshot, layers };
}
