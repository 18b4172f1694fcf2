import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from '@jest/globals';
import { virtualHost } from '@orrery/runtime';
import * as fc from 'fast-check';
import { AuditFile } from './audit-sink.ts';
import type { LogRotation } from './rotating-log.ts';

const megabyte = 1024 * 1024;
/** With its line end a quarter of a megabyte. */
const quarter = (name: string | number): string => String(name).padEnd(megabyte / 4 - 1, '.');

function audit(rotation: Partial<LogRotation> = {}) {
  const host = virtualHost({ seed: 1 });
  const settings = { maxSize: 1, maxBackup: 0, maxAge: 0, compress: false, ...rotation };
  const open = (): AuditFile => new AuditFile(host.disk, 'logs/audit.log', host.logger, settings, host.clock);
  /** Writes events one after the other. */
  const write = async (...names: (string | number)[]): Promise<AuditFile> => {
    const file = open();
    for (const name of names) file.write(quarter(name));
    await file.stop();
    return file;
  };
  const names = async (path: string): Promise<string[]> => {
    const bytes = Buffer.from((await host.disk.readFile(`logs/${path}`)) ?? []);
    const text = (path.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString();
    return text.split('\n').flatMap((line) => (line === '' ? [] : [line.replace(/\.+$/, '')]));
  };
  return { host, write, names, files: () => host.disk.list('logs') };
}

describe('the audit log', () => {
  it('begins a new file when the old one is full, and moves that aside under the time', async () => {
    const { host, write, names, files } = audit();
    await host.time.advance('1.5s');
    await write(1, 2, 3, 4, 5);
    expect(await files()).toEqual(['audit-2026-01-01T00-00-01.500.log', 'audit.log']);
    expect(await names('audit-2026-01-01T00-00-01.500.log')).toEqual(['1', '2', '3', '4']);
    await write(6, 7);
    expect(await names('audit.log')).toEqual(['5', '6', '7']);
  });

  it('loses no event, however they come', async () => {
    const batches = fc.array(fc.integer({ min: 1, max: 11 }), { maxLength: 4 });
    await fc.assert(
      fc.property(batches, async (sizes) => {
        const { write, names, files } = audit();
        let count = 0;
        for (const size of sizes) await write(...Array.from({ length: size }, () => ++count));
        const found = (await Promise.all((await files()).map(names))).flat();
        expect(found).toEqual(Array.from({ length: count }, (_, index) => String(index + 1)));
      }),
      { seed: 1, numRuns: 15 },
    );
  });

  it('keeps as many old files as wanted, the newest', async () => {
    const { host, write, files } = audit({ maxBackup: 2 });
    for (const name of 'abcd') {
      await write(name, name, name, name);
      await host.time.advance('1s');
    }
    expect(await files()).toEqual([
      'audit-2026-01-01T00-00-02.000.log',
      'audit-2026-01-01T00-00-03.000.log',
      'audit.log',
    ]);
  });

  it('keeps old files for as many days as wanted', async () => {
    const { host, write, files } = audit({ maxAge: 2 });
    await write(1, 2, 3, 4, 5);
    await host.disk.writeFile('logs/audit-notes.log', Buffer.from('not ours'));
    await host.time.advance('47h');
    await write(6);
    expect(await files()).toEqual(['audit-2026-01-01T00-00-00.000.log', 'audit-notes.log', 'audit.log']);
    await host.time.advance('2h');
    await write(7);
    expect(await files()).toEqual(['audit-notes.log', 'audit.log']);
  });

  it('compresses old files, also those that an earlier server has left', async () => {
    const { host, write, names, files } = audit({ compress: true });
    await host.disk.writeFile('logs/audit-2025-12-31T00-00-00.000.log', Buffer.from('old\n'));
    await host.disk.writeFile('logs/audit-2025-12-31T00-00-00.000.log.gz', Buffer.from('cut off'));
    await write(1, 2, 3, 4, 5);
    const [old = '', full = '', ...rest] = await files();
    expect([old, full, ...rest]).toEqual([
      'audit-2025-12-31T00-00-00.000.log.gz',
      'audit-2026-01-01T00-00-00.000.log.gz',
      'audit.log',
    ]);
    expect([await names(old), await names(full)]).toEqual([['old'], ['1', '2', '3', '4']]);
  });

  it('counts an event that is larger than a file', async () => {
    const { host, names } = audit();
    const settings = { maxSize: 1, maxBackup: 0, maxAge: 0, compress: false };
    const file = new AuditFile(host.disk, 'logs/audit.log', host.logger, settings, host.clock);
    file.write('x'.repeat(megabyte));
    file.write('y');
    await file.stop();
    expect([file.lost, await names('audit.log')]).toEqual([1, ['y']]);
  });

  it('goes on after a full disk, and counts what it has lost', async () => {
    const { host, write, names } = audit({ maxSize: 0 });
    await write(1);
    host.disk.fillUp();
    expect((await write(2, 3)).lost).toBe(2);
    host.disk.freeUp();
    await write(4);
    expect(await names('audit.log')).toEqual(['1', '4']);
  });
});
