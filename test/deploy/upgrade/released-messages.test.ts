import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { keptOf, lastRelease } from '../../releases/releases.ts';
import { repository, run } from '../../support/orrery-command.ts';

/** A file, so that a clone without history has the released messages too. */
const released = keptOf(lastRelease, 'messages.binpb');

function breaking(folder: string) {
  return run(join(repository, 'node_modules/.bin/buf'), ['breaking', folder, '--against', released]);
}

it('proto/ breaks no message of the last release', async () => {
  expect(await breaking('proto')).toEqual({ exitCode: 0, stdout: '', stderr: '' });
}, 60_000);

it('a field with another number would', async () => {
  const copy = mkdtempSync(join(tmpdir(), 'orrery-proto-'));
  try {
    cpSync(join(repository, 'proto'), copy, { recursive: true });
    const file = join(copy, 'orrery/status/v1/status.proto');
    writeFileSync(file, readFileSync(file, 'utf8').replace('healthy = 6', 'healthy = 60'));
    const { exitCode, stdout } = await breaking(copy);
    expect([exitCode, stdout]).toEqual([100, expect.stringContaining('"healthy"')]);
  } finally {
    rmSync(copy, { recursive: true });
  }
}, 60_000);
