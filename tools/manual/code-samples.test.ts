import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';

const read = (path: string) => readFileSync(join(import.meta.dirname, '../..', path), 'utf8');

it.each([
  'README.md',
  'docs/guides/controllers.md',
  'docs/guides/docker.md',
  'docs/guides/own-service.md',
  'docs/guides/testing.md',
  'docs/paths/go-operator.md',
  'docs/paths/seeded-database.md',
  'docs/guides/cluster-simulator.md',
])('shows in %s only code that tests run, as it is', (page) => {
  const manual = read(page);
  const shown = [...manual.matchAll(/^(From )?`([^`\n]+)`\n```(?:[jt]s|go|java|python)\n(.*?)^```$/gms)];
  expect(shown.length).toBe(manual.match(/^```(?:[jt]s|go|java|python)$/gm)?.length);
  for (const [, isExcerpt, path = '', code = ''] of shown) {
    if (isExcerpt) expect(read(path)).toContain(code);
    else expect(`${path}\n${code}`).toBe(`${path}\n${read(path)}`);
  }
});

it('needs 70 lines at most for kind, reconciler and test', () => {
  const files = ['kind', 'reconciler', 'reconciler.test'].map((name) =>
    read(`examples/vitest-typescript/src/${name}.ts`),
  );
  expect(files.join('').trimEnd().split('\n').length).toBeLessThanOrEqual(70);
});
