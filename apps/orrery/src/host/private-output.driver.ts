import { lstatSync, rmSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { processFacts, UsageError } from '@orrery/cluster/basics';
import { draftSuffix, replaceFile } from '@orrery/runtime';
import { interruptible } from '../terminal/interruption.driver.ts';
import { entriesOf } from './entries-of.driver.ts';
import { sudoCaller } from './sudo.driver.ts';

/** Throws `UsageError` where `writePrivately` must not or cannot write. */
export function checkOutput(path: string, mayReplace: boolean): void {
  if (!statSync(dirname(path), { throwIfNoEntry: false })?.isDirectory())
    throw new UsageError(`there is no directory ${dirname(path)}`);
  const present = lstatSync(path, { throwIfNoEntry: false });
  if (present && !present.isFile()) throw new UsageError(`${path} is not a regular file; - writes to standard output`);
  if (present && !mayReplace) throw new UsageError(`${path} exists; --force replaces it`);
}

/** Only its owner can ever read the file. Also deletes the drafts that killed processes have left of it. */
export async function writePrivately(path: string, content: AsyncIterable<Uint8Array>): Promise<void> {
  const [folder, prefix] = [dirname(path), `${basename(path)}.`];
  for (const name of entriesOf(folder).filter((one) => one.startsWith(prefix) && one.endsWith(draftSuffix)))
    if (!processFacts(Number.parseInt(name.slice(prefix.length), 10))) rmSync(join(folder, name), { force: true });
  try {
    // The stream lets the next frames be made while one is written.
    await interruptible((signal) => replaceFile(path, Readable.from(content), { owner: sudoCaller(), signal }));
  } catch (error) {
    const isFull = ['ENOSPC', 'EDQUOT'].includes((error as NodeJS.ErrnoException).code ?? '');
    throw isFull ? Object.assign(error as Error, { message: `the disk is full; ${path} was not written` }) : error;
  }
}
