import { closeSync, constants, fstatSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type EtcdData, hostAndPort } from './etcd-options.ts';

/** How an etcd in standby lets an API server of the same user run its storage. It is stored in a file that only this user can read. */
export interface StorageOffer {
  readonly processId: number;
  /** `HOST:PORT`. */
  readonly listen: string;
  /** A connection to `listen` that begins with it asks for the loan. */
  readonly secret: string;
  readonly data: EtcdData;
}

/** etcd's response to the secret. The loan lasts until the borrower closes the connection, which it does when etcd closes its half. */
export const loanGranted = 'lent\n';

/** Call it once the port is bound. Returns false where the file cannot be written, for example because another user has one of that name. */
export function publishOffer(offer: StorageOffer): boolean {
  withdrawOffer(offer);
  try {
    writeFileSync(fileOf(offer.listen), JSON.stringify(offer), { flag: 'wx', mode: 0o600 });
    return true;
  } catch {
    return false;
  }
}

export function withdrawOffer({ listen }: StorageOffer): void {
  try {
    rmSync(fileOf(listen), { force: true });
  } catch {
    // Another user's, which `findOffer` ignores.
  }
}

/** Only that of a running process, and only in this user's private file: an offer names a directory to write to. */
export function findOffer(listen: string): StorageOffer | undefined {
  try {
    const offer: StorageOffer | undefined = JSON.parse(readPrivateFile(fileOf(listen)));
    if (offer?.listen !== listen) return undefined;
    process.kill(offer.processId, 0);
    return offer;
  } catch {
    return undefined;
  }
}

function readPrivateFile(path: string): string {
  const file = openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
  try {
    const { uid, mode } = fstatSync(file);
    // Windows has neither, and a temporary directory for each user.
    const isPrivate = process.platform === 'win32' || (uid === process.geteuid?.() && (mode & 0o077) === 0);
    if (!isPrivate) throw new Error(`${path} is not private`);
    return readFileSync(file, 'utf8');
  } finally {
    closeSync(file);
  }
}

function fileOf(listen: string): string {
  return join(tmpdir(), `orrery-etcd-${hostAndPort(listen).port}.json`);
}
