import { readFile } from 'node:fs/promises';

/** Linux counts processor time in hundredths of a second, whatever its clock does. */
export const nanosecondsPerTick = 10_000_000;

/** Empty where the machine has no such file, or not for us. */
export async function textOf(path: string): Promise<string> {
  return readFile(path, 'utf8').catch(() => '');
}
