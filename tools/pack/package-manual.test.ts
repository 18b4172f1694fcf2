import { existsSync, globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { writeManual } from './package-manual.ts';

describe('the manual in the package', () => {
  const folder = mkdtempSync(join(tmpdir(), 'orrery-manual-'));
  const read = (page: string) => readFileSync(join(folder, page), 'utf8');
  const targetsOf = (page: string) =>
    [...read(page).matchAll(/\]\(([^)#:\s]+)[)#]/g)].map(([, target = '']) => join(dirname(page), target));

  beforeAll(() => writeManual(folder));
  afterAll(() => rmSync(folder, { recursive: true }));

  it('is linked from the README', () => {
    expect(targetsOf('README.md')).toEqual(
      expect.arrayContaining(['docs/guides/testing.md', 'docs/guides/controllers.md']),
    );
  });

  it('has no link to a file that the package lacks', () => {
    const dead = globSync('**/*.md', { cwd: folder }).flatMap((page) =>
      targetsOf(page)
        .filter((target) => !existsSync(join(folder, target)))
        .map((target) => `${page}: ${target}`),
    );
    expect(dead).toEqual([]);
  });

  it('keeps the text of a link to a source file, and links between pages', () => {
    expect(read('docs/guides/testing.md')).toContain('examples/node-test');
    expect(targetsOf('docs/guides/testing.md')).toContain('docs/guides/controllers.md');
  });
});
