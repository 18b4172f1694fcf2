import { copyFile, mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { CriError } from '@orrery/cri';
import type { Processes } from '@orrery/runtime';
import type { ContainerRecord } from '../cri-service/records.ts';
import { mustRun } from '../mounts/mounts.driver.ts';
import type { Runc } from './container-process.driver.ts';
import { findProgram } from './runtime-handlers.driver.ts';

/** An archive as CRI-O lays it out: CRIU's images, the specification and the changed files. `folder`: the container's. */
export async function writeCheckpoint(
  runc: Runc,
  processes: Processes,
  { container, folder, location }: { container: ContainerRecord; folder: string; location: string },
  signal: AbortSignal,
): Promise<void> {
  if (!(await findProgram('criu'))) throw new CriError('unknown', 'checkpoints need the program criu (Debian: criu)');
  const { id, config, imageId } = container;
  const parts = join(folder, 'checkpoint');
  await mkdir(parts, { recursive: true });
  try {
    const args = ['checkpoint', '--leave-running', '--image-path', join(parts, 'checkpoint'), '--work-path', parts, id];
    const { exitCode, stderr } = await processes.run(runc.path, ['--root', runc.stateFolder, ...args], { signal });
    if (exitCode !== 0) {
      const log = await readFile(join(parts, 'dump.log'), 'utf8').catch(() => '');
      throw new CriError(
        'unknown',
        `failed to checkpoint container "${id}": ${/Error .*/.exec(log)?.[0] ?? stderr.trim()}`,
      );
    }
    await copyFile(join(folder, 'bundle', 'config.json'), join(parts, 'spec.dump'));
    await writeFile(
      join(parts, 'config.dump'),
      JSON.stringify({ id, name: config.metadata?.name, rootfsImageRef: imageId, runtime: runc.path }),
    );
    await mustRun(processes, 'busybox', ['tar', '-cf', join(parts, 'rootfs-diff.tar'), '.'], join(folder, 'upper'));
    await mkdir(dirname(location), { recursive: true });
    // It holds the container's memory, secrets included.
    await writeFile(location, '', { mode: 0o600 });
    await mustRun(processes, 'busybox', ['tar', '-cf', location, '.'], parts);
  } finally {
    await rm(parts, { recursive: true, force: true });
  }
}
