import { chownSync, createWriteStream, lstatSync, renameSync, rmSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { processFacts, UsageError } from '@orrery/cluster/basics';
import { syncFolder } from '@orrery/runtime';
import { interruptible } from '../terminal/interruption.driver.ts';
import { entriesOf } from './entries-of.driver.ts';
import { sudoCaller } from './sudo.driver.ts';

/** Lets the next frames be made while one is written. */
const bufferedBytesMax = 4 * 2 ** 20;

/** Throws `UsageError` where `writePrivately` must not or cannot write. */
export function checkOutput(path: string, mayReplace: boolean): void {
  if (!statSync(dirname(path), { throwIfNoEntry: false })?.isDirectory())
    throw new UsageError(`there is no directory ${dirname(path)}`);
  const present = lstatSync(path, { throwIfNoEntry: false });
  if (present && !present.isFile()) throw new UsageError(`${path} is not a regular file; - writes to standard output`);
  if (present && !mayReplace) throw new UsageError(`${path} exists; --force replaces it`);
}

/** The file appears whole or not at all, and only its owner can ever read it. Also deletes the drafts that killed processes have left of it. */
export async function writePrivately(path: string, content: AsyncIterable<Uint8Array>): Promise<void> {
  const [folder, prefix] = [dirname(path), `.${basename(path)}.partial-`];
  for (const name of entriesOf(folder)) {
    const writer = name.startsWith(prefix) ? Number(name.slice(prefix.length)) : Number.NaN;
    if (writer === process.pid || (writer > 0 && !processFacts(writer))) rmSync(join(folder, name), { force: true });
  }
  const draft = join(folder, `${prefix}${process.pid}`);
  try {
    const file = createWriteStream(draft, { flags: 'wx', mode: 0o600, flush: true, highWaterMark: bufferedBytesMax });
    await interruptible((signal) => pipeline(content, file, { signal }));
    const caller = sudoCaller();
    if (caller) chownSync(draft, caller.uid, caller.gid);
    renameSync(draft, path);
    await syncFolder(folder);
  } catch (cause) {
    const isFull = ['ENOSPC', 'EDQUOT'].includes((cause as NodeJS.ErrnoException).code ?? '');
    throw isFull ? Object.assign(cause as Error, { message: `the disk is full; ${path} was not written` }) : cause;
  } finally {
    rmSync(draft, { force: true });
  }
}
