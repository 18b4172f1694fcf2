import { accessSync, constants, existsSync, readFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { findProgram, orElse } from '@orrery/runtime';
import type { RootlessFacts } from './host-facts.ts';
import { subordinateRanges } from './subordinate-ids.ts';

const firstSubordinateId = 100_000;

/** Only reads, and starts no process. */
export function rootlessFacts(): RootlessFacts {
  const uid = String(process.getuid?.());
  const user = orElse(() => userInfo().username, uid);
  const [subuid, subgid] = [textOf('/etc/subuid'), textOf('/etc/subgid')];
  const ends = subordinateRanges(`${subuid}\n${subgid}`).map(({ first, count }) => first + count);
  const sysctl = (name: string) => textOf(`/proc/sys/${name.replace('.', '/')}`).trim();
  const isUnconfined = textOf('/proc/self/attr/apparmor/current').trim() === 'unconfined';
  const isRestricted = sysctl('kernel.apparmor_restrict_unprivileged_userns') === '1' && isUnconfined;
  return {
    user,
    uids: subordinateRanges(subuid, [user, uid]),
    gids: subordinateRanges(subgid, [user, uid]),
    firstFreeId: ends.reduce((max, end) => Math.max(max, end), firstSubordinateId),
    disablingSysctl: ['kernel.unprivileged_userns_clone', 'user.max_user_namespaces'].find(
      (one) => sysctl(one) === '0',
    ),
    restrictedBinary: isRestricted ? process.execPath : undefined,
    hasTun: orElse(() => accessSync('/dev/net/tun', constants.R_OK | constants.W_OK) === undefined, false),
    hasBridgeFilter: existsSync('/proc/sys/net/bridge'),
    delegatedControllers: delegatedControllers(uid),
  };
}

function delegatedControllers(uid: string): string[] | undefined {
  if (!findProgram('systemd-run') || !existsSync(`${process.env.XDG_RUNTIME_DIR}/systemd/private`)) return undefined;
  return textOf(`/sys/fs/cgroup/user.slice/user-${uid}.slice/user@${uid}.service/cgroup.controllers`).split(/\s+/);
}

function textOf(path: string): string {
  return orElse(() => readFileSync(path, 'utf8'), '');
}
