import { readdirSync, readFileSync, readlinkSync } from 'node:fs';

/** The kernel's number for a socket that listens. */
const listening = '0A';

/** TCP ports that this process listens on, as Linux has them. */
export function listeningPorts(): number[] {
  const folder = '/proc/self/fd';
  const sockets = new Set(readdirSync(folder).map((descriptor) => socketOf(`${folder}/${descriptor}`)));
  const lines = ['tcp', 'tcp6'].flatMap((table) =>
    readFileSync(`/proc/self/net/${table}`, 'utf8').split('\n').slice(1),
  );
  return lines.flatMap((line) => {
    const [, address = '', , state, , , , , , inode = ''] = line.trim().split(/\s+/);
    return state === listening && sockets.has(inode) ? [Number.parseInt(address.split(':')[1] ?? '', 16)] : [];
  });
}

/** The inode of the socket behind the path of a file descriptor; `''` for anything else, and for one that has been closed. */
function socketOf(descriptor: string): string {
  try {
    return /^socket:\[(\d+)\]$/.exec(readlinkSync(descriptor))?.[1] ?? '';
  } catch {
    return '';
  }
}
