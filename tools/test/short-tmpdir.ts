import { accessSync, constants } from 'node:fs';
import { tmpdir } from 'node:os';

/** The path of a Unix socket has about 100 bytes, of which the tests' own directories take up to 80. */
const tmpdirBytesMax = 20;

/** Replaces a temporary directory whose path is too long for sockets with `/tmp`, for this process and its children. */
export function provideShortTmpdir(): void {
  if (process.platform === 'win32' || Buffer.byteLength(tmpdir()) <= tmpdirBytesMax) return;
  try {
    accessSync('/tmp', constants.W_OK);
    process.env.TMPDIR = '/tmp';
  } catch (cause) {
    throw new Error(`${tmpdir()} is too long for the tests' sockets; set TMPDIR to a shorter path`, { cause });
  }
}
