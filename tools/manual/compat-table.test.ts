import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { earlierBehaviours } from '@orrery/runtime';

it("the upgrade guide has ORRERY_COMPAT's table; UPDATE_GOLDEN=1 writes it", () => {
  const path = new URL('../../docs/guides/upgrade.md', import.meta.url);
  const rows = Object.values(earlierBehaviours).map(
    ({ now, earlier, instead }) => `| ${now} | ${earlier} | ${instead} |\n`,
  );
  const table = `| by default | with the variable | without it, use |\n|---|---|---|\n${rows.join('')}\n`;
  if (process.env.UPDATE_GOLDEN)
    writeFileSync(
      path,
      readFileSync(path, 'utf8').replace(/^\| by default .*?\n\n/ms, () => table),
    );
  expect(readFileSync(path, 'utf8')).toContain(table);
});
