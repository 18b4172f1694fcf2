import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { earlierBehaviours } from '@orrery/runtime';

it.each(Object.entries(earlierBehaviours))(
  'the reference of changes has the table of ORRERY_COMPAT=%s; UPDATE_GOLDEN=1 writes it',
  (version, behaviours) => {
    const path = new URL('../../docs/reference/release-changes.md', import.meta.url);
    const rows = Object.values(behaviours).map(({ now, earlier, instead }) => `| ${now} | ${earlier} | ${instead} |\n`);
    const head = `| by default | with \`${version}\` | without it, use |\n`;
    const table = `${head}|---|---|---|\n${rows.join('')}\n`;
    if (process.env.UPDATE_GOLDEN)
      writeFileSync(
        path,
        readFileSync(path, 'utf8').replace(/^\| by default .*?\n\n/gms, (old) => (old.startsWith(head) ? table : old)),
      );
    expect(readFileSync(path, 'utf8')).toContain(table);
  },
);
