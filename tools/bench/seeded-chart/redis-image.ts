import { basename, normalize } from 'node:path';
import { buildImage, busyboxFiles, type ImageFile } from '@orrery/container-runtime';
import { machineProgramFiles } from '@orrery/deploy';
import { findProgram } from '@orrery/runtime';

/** As `values.yaml` names it. */
export const redisImageName = 'orrery.local/redis:1';
/** What the chart's scripts run, besides BusyBox. */
export const redisImagePrograms = ['redis-server', 'redis-cli', 'getent'];

/** The archive of a stand-in for the official image, from the binaries on PATH. */
export async function redisImage(): Promise<Uint8Array> {
  const files: Record<string, ImageFile> = {
    ...(await busyboxFiles()),
    '/etc/nsswitch.conf': { content: 'hosts: files dns\n' },
    '/opt/bin/redis-sentinel': { symlinkTo: 'redis-server' },
  };
  for (const name of redisImagePrograms) {
    const path = findProgram(name);
    if (!path) throw new Error(`${name} is not on PATH`);
    const { [`/bin/${basename(path)}`]: binary, ...libraries } = await machineProgramFiles(path);
    Object.assign(files, { [`/opt/bin/${name}`]: binary });
    // conda-forge's binaries find their own libraries in ../lib.
    for (const [library, file] of Object.entries(libraries))
      files[library.includes('/../lib/') ? `/opt/lib/${basename(library)}` : normalize(library)] = file;
  }
  return buildImage({ reference: redisImageName, files, env: { PATH: '/opt/bin:/bin' }, isCompressed: false });
}
