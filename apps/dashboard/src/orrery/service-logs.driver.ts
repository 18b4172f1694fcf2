import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { ignoring, tryParseJson } from '@orrery/runtime';

/** Of the end of a file. */
const bytesMax = 512 * 1024;

/** The last lines that `unit` has logged, as `orrery logs` reads them: from its own file, or from that of the launcher, whose process it shares. */
export async function readServiceLog(directory: string, unit: string): Promise<Record<string, unknown>[]> {
  const [own, shared] = await Promise.all([endOf(directory, `${unit}.log`), endOf(directory, 'orrery.log')]);
  const lines = [...own.map(fieldsOf), ...shared.map(fieldsOf).filter((fields) => fields.unit === unit)];
  // A line without a time stays behind the line before it.
  let time = '';
  const timed = lines.map((fields) => {
    if (typeof fields.time === 'string') time = fields.time;
    return { time, fields };
  });
  return timed.sort((a, b) => Number(a.time > b.time) - Number(a.time < b.time)).map(({ fields }) => fields);
}

async function endOf(directory: string, name: string): Promise<string[]> {
  const file = await open(join(directory, name)).catch(ignoring('ENOENT'));
  if (!file) return [];
  try {
    const position = Math.max(0, (await file.stat()).size - bytesMax);
    const { buffer, bytesRead } = await file.read({ buffer: Buffer.allocUnsafe(bytesMax), position });
    const lines = buffer.toString('utf8', 0, bytesRead).split('\n');
    return lines.slice(position > 0 ? 1 : 0, -1).filter((line) => line !== '');
  } finally {
    await file.close();
  }
}

/** Text that no logger wrote, such as a crash report, becomes the message. */
function fieldsOf(text: string): Record<string, unknown> {
  const fields = Object(tryParseJson(text));
  return typeof fields.message === 'string' ? fields : { message: text };
}
