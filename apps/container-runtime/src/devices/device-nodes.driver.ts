import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { CriError } from '@orrery/cri';
import type * as cri from '@orrery/proto/cri';
import type { SpecDevice } from '../runc/oci-spec.ts';

/** Each container has its own of these. */
const notHandedOn = new Set(['/dev/pts', '/dev/shm', '/dev/mqueue', '/dev/console', '/dev/ptmx']);

/** The device at `hostPath`, or all devices below that folder. */
export async function deviceNodes({ hostPath, containerPath, permissions }: cri.Device): Promise<SpecDevice[]> {
  const stats = await stat(hostPath).catch((cause: Error) => {
    throw new CriError('unknown', `failed to find device "${hostPath}": ${cause.message}`, { cause });
  });
  if (stats.isDirectory()) return devicesBelow({ hostPath, containerPath, permissions });
  if (!stats.isBlockDevice() && !stats.isCharacterDevice())
    throw new CriError('unknown', `"${hostPath}" is not a device node`);
  const { rdev, mode, uid, gid } = stats;
  return [
    {
      path: containerPath,
      type: stats.isBlockDevice() ? 'b' : 'c',
      major: (rdev >> 8) & 0xfff,
      minor: (rdev & 0xff) | ((rdev >> 12) & 0xfff00),
      fileMode: mode & 0o777,
      uid,
      gid,
      access: permissions || 'rwm',
    },
  ];
}

async function devicesBelow(folder: cri.Device): Promise<SpecDevice[]> {
  const entries = await readdir(folder.hostPath, { withFileTypes: true });
  const found = entries
    .filter((entry) => entry.isDirectory() || entry.isBlockDevice() || entry.isCharacterDevice())
    .map(({ name }) => ({
      ...folder,
      hostPath: join(folder.hostPath, name),
      containerPath: join(folder.containerPath, name),
    }))
    .filter(({ hostPath }) => !notHandedOn.has(hostPath))
    // Devices come and go while the folder is read.
    .map((device) => deviceNodes(device).catch(() => []));
  return (await Promise.all(found)).flat();
}
