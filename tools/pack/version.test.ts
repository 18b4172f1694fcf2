import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { ORRERY_VERSION } from '@orrery/service';
import { checkout } from './user-project.ts';

it.each([
  ['{.,apps/*,libs/*}/package.json', /"(?:version|@orrery\/.+)": "(.+)"/g],
  ['package-lock.json', /(?:"name": "@?orrery.*",\s+"version"|"@orrery\/.+"): "(.+)"/g],
  ['clients/python/pyproject.toml', /^version = "(.+)"/gm],
  ['{examples/*/package.json,docs/**/*.md,README.md,tools/pack/README.md}', /orrery-([\d.]+)\.tgz/g],
])('%s has the version of the product', (files, pattern) => {
  const found = globSync(files, { cwd: checkout }).flatMap((file) =>
    [...readFileSync(join(checkout, file), 'utf8').matchAll(pattern)].map(([, version]) => ({ file, version })),
  );
  expect(found).not.toEqual([]);
  expect(found.filter(({ version }) => version !== ORRERY_VERSION)).toEqual([]);
});
