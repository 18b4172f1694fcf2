import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { createLogger } from './pino-logger.ts';

describe('createLogger', () => {
  it('writes one JSON object a line, from its level on, with errors and the fields of children', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'orrery-log-'));
    const file = join(folder, 'logs/service.log');
    const logger = createLogger({ level: 'info', file }).child({ service: 'storage' });
    logger.debug('too fine');
    logger.error('write failed', { error: new Error('no space'), path: 'wal/1' });
    const lines = (await readFile(file, 'utf8')).trim().split('\n');
    expect(lines).toHaveLength(1);
    expect(JSON.parse(lines[0] ?? '')).toMatchObject({
      level: 'error',
      message: 'write failed',
      service: 'storage',
      path: 'wal/1',
      error: { message: expect.stringContaining('no space') },
    });
    await rm(folder, { recursive: true });
  });

  it('drops lines while its file cannot be written, and then logs how many', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'orrery-log-'));
    const file = join(folder, 'logs/service.log');
    await writeFile(join(folder, 'logs'), 'not a directory');
    const logger = createLogger({ level: 'info', file });
    logger.info('first');
    logger.error('second');
    await rm(join(folder, 'logs'));
    logger.info('third');
    expect(await linesOf(file)).toMatchObject([{ message: 'log lines dropped', lines: 2 }, { message: 'third' }]);
    await rm(folder, { recursive: true });
  });

  it('logs the message alone where reading a field throws', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'orrery-log-'));
    const file = join(folder, 'service.log');
    createLogger({ level: 'info', file }).warn('odd', {
      get broken() {
        throw new Error('unreadable');
      },
    });
    expect(await linesOf(file)).toMatchObject([{ level: 'warn', message: 'odd' }]);
    await rm(folder, { recursive: true });
  });
});

async function linesOf(file: string): Promise<unknown[]> {
  const lines = (await readFile(file, 'utf8')).trim().split('\n');
  return lines.map((line) => JSON.parse(line));
}
