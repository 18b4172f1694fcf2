import { homedir, userInfo } from 'node:os';

/** The user who ran this command with sudo. */
export interface SudoCaller {
  readonly uid: number;
  readonly gid: number;
}

/** What `sudo -i`, `sudo -s` and `sudo su` run. Somebody who works in such a shell is root, and expects root's files. */
const rootShell = /^\S*\/(su( -l?| --login)?( root)?|(ba|da|z|k|fi|t?c)?sh( -l| --login)?)$/;

/** `undefined` without sudo, and in a root shell that sudo has opened. */
export function sudoCaller(): SudoCaller | undefined {
  const { SUDO_UID, SUDO_GID, SUDO_COMMAND = '' } = process.env;
  const [uid, gid] = [Number(SUDO_UID), Number(SUDO_GID)];
  return process.getuid?.() === 0 && uid > 0 && gid >= 0 && !rootShell.test(SUDO_COMMAND) ? { uid, gid } : undefined;
}

/** Runs a synchronous action with the caller's ids, so that the files it makes are theirs. Without sudo it just runs it. */
export function asCaller<T>(action: () => T): T {
  const caller = sudoCaller();
  if (!caller) return action();
  const gid = process.getegid?.() ?? 0;
  process.setegid?.(caller.gid);
  process.seteuid?.(caller.uid);
  try {
    return action();
  } finally {
    process.seteuid?.(0);
    process.setegid?.(gid);
  }
}

/** The home of the person at the terminal. On Linux, sudo sets `HOME` to root's; any other value was chosen on purpose. */
export function userHome(): string {
  return sudoCaller() && homedir() === userInfo().homedir ? asCaller(() => userInfo().homedir) : homedir();
}
