import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { repository } from '../support/orrery-command.ts';

it('loads no service before a command needs one', () => {
  const parts = new Set(['orrery.js']);
  const packages = new Set<string | undefined>();
  for (const part of parts) {
    const source = readFileSync(join(repository, 'apps/orrery/dist/programs', part), 'utf8');
    for (const [, name] of source.matchAll(/^\/\/ ((?:apps|libs)\/[^/]+)\//gm)) packages.add(name);
    for (const [, file = ''] of source.matchAll(/(?:from|^import) "\.\/(part-\w+\.js)"/gm)) parts.add(file);
  }
  expect([...packages].sort()).toEqual(['apps/orrery', 'libs/cluster', 'libs/runtime']);
});
