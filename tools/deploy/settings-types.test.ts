import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { SettingsTypes } from './settings-types.ts';

const folder = mkdtempSync(join(tmpdir(), 'orrery-settings-types-'));
afterAll(() => rmSync(folder, { recursive: true }));

it('reads the fields of settings however they are formatted', () => {
  writeFileSync(
    join(folder, 'index.ts'),
    `/** µ… */ export interface Base { /** In µs; a < b. */ port: number, host?: string, secret: string }
     export interface Settings extends Omit<Base, "secret"> { mode: 'a;b' | undefined }
     export const service : Service<Config,Settings> = make()`,
  );
  const types = new SettingsTypes(folder);
  expect(types.fieldsOf(types.ofService)).toEqual([
    { name: 'port', isOptional: false, type: 'number', about: 'In µs; a < b.' },
    { name: 'host', isOptional: true, type: 'string', about: '' },
    { name: 'mode', isOptional: true, type: "'a;b' | undefined", about: '' },
  ]);
});
