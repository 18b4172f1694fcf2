import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from '@jest/globals';
import { featureGates } from '../../libs/api/src/release/feature-gates.ts';
import { missingGates } from '../../libs/api/src/release/missing-gates.ts';

function table(): string {
  const stored = Object.entries(featureGates)
    .filter(([, gate]) => 'isStoredOnly' in gate && 'on' in gate)
    .map(([name]) => [name, 'the fields are stored, but nothing acts on them']);
  const byLack = Map.groupBy([...stored, ...Object.entries(missingGates)], ([, lack]) => lack);
  const rows = [...byLack].map(([lack, gates]) => `| ${gates.map(([name]) => `\`${name}\``).join(', ')} | ${lack} |\n`);
  return `| feature gate | in Orrery |\n|---|---|\n${rows.join('')}`;
}

it('the differences list the gates that Orrery lacks; UPDATE_GOLDEN=1 writes them', () => {
  const path = new URL('../../docs/differences.md', import.meta.url);
  const part = /(?<=<!-- gates -->\n).*(?=<!-- \/gates -->)/s;
  if (process.env.UPDATE_GOLDEN) writeFileSync(path, readFileSync(path, 'utf8').replace(part, table()));
  expect(part.exec(readFileSync(path, 'utf8'))?.[0]).toBe(table());
});
