import { readFile, stat } from 'node:fs/promises';
import { CriError } from '@orrery/cri';
import type * as cri from '@orrery/proto/cri';
import { resolveInRoot } from '../images/scoped-path.driver.ts';

export interface ImageUser {
  readonly uid: number;
  readonly gid: number;
  readonly supplementalGroups: readonly number[];
  readonly home: string;
}

/** The policy by which the image's /etc/group gives a user no further groups. */
const strictGroups = 1;
const tableBytesMax = 16 * 1024 * 1024;

/** Who a container runs as: what the pod says, else what the image says, looked up in the image's own /etc/passwd and /etc/group. */
export async function resolveUser(
  rootfs: string,
  imageUser: string,
  security: cri.LinuxContainerSecurityContext | undefined,
): Promise<ImageUser> {
  const passwd = await readTable(rootfs, '/etc/passwd');
  const groups = await readTable(rootfs, '/etc/group');
  const [imageName = '', imageGroup] = imageUser.split(':');
  const wanted = security?.runAsUser ? String(security.runAsUser.value) : security?.runAsUsername || imageName || '0';
  const row = passwd.find(([name, , uid]) => name === wanted || uid === wanted);
  if (!row && !/^\d+$/.test(wanted))
    throw new CriError(
      'unknown',
      `failed to create containerd container: mount callback failed: no users found: unable to find user ${wanted}`,
    );
  const group = security?.runAsGroup
    ? String(security.runAsGroup.value)
    : wanted === imageName
      ? imageGroup
      : undefined;
  const groupRow = groups.find(([name, , gid]) => name === group || gid === group);
  const name = row?.[0];
  const listed = groups.filter(([, , , members = '']) => name !== undefined && members.split(',').includes(name));
  const gid = group === undefined ? Number(row?.[3] ?? 0) : Number(groupRow?.[2] ?? group);
  if (Number.isNaN(gid)) throw new CriError('unknown', `no groups found: unable to find group ${group}`);
  const ofImage = security?.supplementalGroupsPolicy === strictGroups ? [] : listed.map(([, , id]) => id);
  return {
    uid: Number(row?.[2] ?? wanted),
    gid,
    supplementalGroups: [...new Set([gid, ...ofImage, ...(security?.supplementalGroups ?? [])].map(Number))],
    home: row?.[5] || '/',
  };
}

async function readTable(rootfs: string, path: string): Promise<string[][]> {
  const file = await resolveInRoot(rootfs, path, { followLast: true });
  const stats = await stat(file).catch(() => undefined);
  // An image may have a pipe or a device there, which never ends.
  const text = stats?.isFile() && stats.size <= tableBytesMax ? await readFile(file, 'utf8') : '';
  return text
    .split('\n')
    .filter(Boolean)
    .map((line) => line.split(':'));
}
