import { type ArchivedImages, archivedImages } from '@orrery/container-runtime';
import type { Cri } from '@orrery/cri';
import { ImageSpec } from '@orrery/proto/cri';
import { CommandNotFoundError, errorMessage, systemProcesses } from '@orrery/runtime';
import { CommandError, type Terminal } from '../../terminal/terminal.ts';
import { withRuntime } from './external-runtime.driver.ts';

/** CRI can only pull, so an archive goes through the runtime's own client. By the runtime's name; the archive's path follows. */
const loaders = new Map<string, (socket: string) => [program: string, ...args: string[]]>([
  ['docker', () => ['docker', 'load', '--input']],
  // They share their image store.
  ['cri-o', () => ['podman', 'load', '--input']],
  ['containerd', (socket) => ['ctr', '--address', socket, '--namespace', 'k8s.io', 'images', 'import']],
]);

/** Loads the newest archives of these images into an external runtime. Throws `CommandError`. */
export function loadImages(socket: string, archivesFolder: string, references: readonly string[]): Promise<void> {
  return withRuntime(socket, async (cri, name) => {
    const all = await archivedImages(archivesFolder);
    const newest = references.map((reference) => all.findLast((archive) => archive.references.includes(reference)));
    for (const archive of all.filter((one) => newest.includes(one))) await load(cri, name, socket, archive);
  });
}

/** Loads the archives with an image that an external runtime lacks. A failure is a warning: pods can still pull. */
export async function loadMissingImages(socket: string, archivesFolder: string, terminal: Terminal): Promise<void> {
  try {
    await withRuntime(socket, async (cri, name) => {
      const wanted: ArchivedImages[] = [];
      for (const archive of await archivedImages(archivesFolder))
        if (!(await hasAll(cri, archive))) wanted.push(archive);
      for (const archive of wanted) await load(cri, name, socket, archive);
    });
  } catch (error) {
    if (!(error instanceof CommandError)) throw error;
    terminal.warn(error.message);
  }
}

async function load(cri: Cri, runtimeName: string, socket: string, archive: ArchivedImages): Promise<void> {
  const failure = (reason: string) =>
    new CommandError(`${archive.references.join(', ')} not loaded into ${runtimeName}: ${reason}`);
  const [program, ...args] = loaders.get(runtimeName)?.(socket) ?? [];
  if (program === undefined) throw failure("import its archive with the runtime's own client");
  const { exitCode, stderr } = await archive
    .withArchive((path) => systemProcesses.run(program, [...args, path]))
    .catch((error: unknown) => {
      throw failure(
        error instanceof CommandNotFoundError ? `that needs ${program}, which is not installed` : errorMessage(error),
      );
    });
  if (exitCode !== 0) throw failure(`${program} failed: ${stderr.trim()}`);
  if (!(await hasAll(cri, archive))) throw failure(`${program} uses another image store than the runtime at ${socket}`);
}

async function hasAll(cri: Cri, { references }: ArchivedImages): Promise<boolean> {
  for (const image of references)
    if (!(await cri.imageStatus({ image: ImageSpec.fromPartial({ image }), verbose: false })).image) return false;
  return true;
}
