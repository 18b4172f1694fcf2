import { buffer } from 'node:stream/consumers';
import {
  type ManifestDocument,
  type OtherFile,
  type ScannedDocument,
  scanManifestPath,
  scanWithTemplates,
  withoutDefects,
} from '@orrery/manifests';

/** The objects in files and directories; `-` is standard input. Throws `ManifestError`. */
export async function manifestsAt(paths: readonly string[]): Promise<ManifestDocument[]> {
  return withoutDefects(await scanManifestsAt(paths));
}

/** As `manifestsAt`, with the objects that have a defect. */
export async function scanManifestsAt(paths: readonly string[], onOtherFile?: OtherFile): Promise<ScannedDocument[]> {
  const read = async (path: string) =>
    path === '-'
      ? scanWithTemplates(await buffer(process.stdin), 'standard input')
      : scanManifestPath(path, onOtherFile);
  return (await Promise.all(paths.map(read))).flat();
}
