import { buffer } from 'node:stream/consumers';
import { type ManifestDocument, parseWithTemplates, readManifestPath } from '@orrery/manifests';

/** The objects in files and directories; `-` is standard input. Throws `ManifestError`. */
export async function manifestsAt(paths: readonly string[]): Promise<ManifestDocument[]> {
  const read = async (path: string) =>
    path === '-' ? parseWithTemplates(await buffer(process.stdin), 'standard input') : readManifestPath(path);
  return (await Promise.all(paths.map(read))).flat();
}
