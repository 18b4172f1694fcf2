import { closeSync, mkdtempSync, openSync, rmSync, symlinkSync } from 'node:fs';
import { connect, type Server, Socket } from 'node:net';
import { basename, dirname, resolve } from 'node:path';

/** A name for a Unix socket that the kernel accepts. It is valid only in this process, and until it is released. */
export interface SocketAddress {
  readonly path: string;
  release(): void;
}

/** Whether the path fits `sun_path`. Node rejects a longer one. */
export function fitsSocketAddress(path: string, platform = process.platform): boolean {
  return platform === 'win32' || Buffer.byteLength(path) <= (platform === 'linux' ? 107 : 103);
}

/** A long path is reached through a short alias of its directory, so the socket keeps its place and its permissions. Throws system errors. */
export function socketAddress(path: string, platform = process.platform): SocketAddress {
  if (fitsSocketAddress(path, platform)) return { path, release: () => undefined };
  let alias: SocketAddress | undefined = (platform === 'linux' ? descriptorAlias : symlinkAlias)(dirname(path));
  const short = `${alias.path}/${basename(path)}`;
  const release = (): void => {
    alias?.release();
    alias = undefined;
  };
  if (fitsSocketAddress(short, platform)) return { path: short, release };
  release();
  const message = `the file name of ${path} is too long for a Unix socket`;
  throw Object.assign(new Error(message), { code: 'ENAMETOOLONG', syscall: 'bind' });
}

/** `net.connect` for a path of any length. Every failure is an `error` event. */
export function connectToSocket(path: string, options: { readonly allowHalfOpen?: boolean } = {}): Socket {
  try {
    const address = socketAddress(path);
    return connect({ ...options, path: address.path })
      .once('connect', address.release)
      .once('error', address.release)
      .once('close', address.release);
  } catch (error) {
    return new Socket().destroy(error as Error);
  }
}

/** `server.listen` for a path of any length. The alias lasts until the server has closed, because Node removes the socket through it. */
export function listenOnSocket(server: Server, path: string): Server {
  const address = socketAddress(path);
  server.listen(address.path);
  if (!server.listening) address.release();
  return server.once('close', address.release);
}

function descriptorAlias(directory: string): SocketAddress {
  const descriptor = openSync(directory, 'r');
  return { path: `/proc/self/fd/${descriptor}`, release: () => closeSync(descriptor) };
}

/** The link is in `/tmp`, because `TMPDIR` may be long too. */
function symlinkAlias(directory: string): SocketAddress {
  const parent = mkdtempSync('/tmp/orrery-');
  const release = (): void => {
    process.off('exit', release);
    rmSync(parent, { recursive: true, force: true });
  };
  process.once('exit', release);
  symlinkSync(resolve(directory), `${parent}/d`);
  return { path: `${parent}/d`, release };
}
