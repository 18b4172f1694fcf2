import { expect, it } from '@jest/globals';
import { MarkdownPage } from './markdown-page.ts';

const wordsMax = 40_000;
const generated = [
  'alerts',
  'cis-benchmark',
  'command-line',
  'diagnosis',
  'faults',
  'metrics',
  'package-api',
  'rbac-permissions',
  'settings',
  'specification',
].map((name) => `docs/reference/${name}.md`);

it('the written manual stays within its word limit, as `wc -w` counts', () => {
  const words = MarkdownPage.all()
    .filter(({ path }) => /^(README\.md$|docs\/(?!adr\/))/.test(path) && !generated.includes(path))
    .flatMap(({ text }) => text.trim().split(/\s+/));
  expect(words.length).toBeGreaterThan(0);
  expect(words.length).toBeLessThanOrEqual(wordsMax);
});
