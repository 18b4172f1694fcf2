/** @needs linux, kubectl */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it, jest } from '@jest/globals';
import { MarkdownPage } from './markdown-page.ts';
import { pageTimeoutMs, Reader } from './reader.ts';

jest.setTimeout(2 * pageTimeoutMs);

let reader: Reader;
beforeEach(() => {
  reader = new Reader();
});
afterEach(() => reader.leave());

it("the README prints what it shows, and the package's example runs as written [needs nats-server]", async () => {
  expect(await reader.follow('README.md')).toEqual([]);
  const [example = ''] = new MarkdownPage('tools/pack/README.md').blocks('js');
  expect(example).toContain('startCluster(');
  writeFileSync(join(reader.directory, 'example.mjs'), example);
  expect(await reader.shell('node example.mjs')).toMatchObject({ exitCode: 0, stderr: '' });
});

it('the tutorial prints what it shows', async () => {
  expect(await reader.follow('docs/getting-started/tutorial.md')).toEqual([]);
});

it('the path for a chart prints what it shows [needs helm]', async () => {
  expect(await reader.follow('docs/paths/chart.md')).toEqual([]);
});

it('the path for a TypeScript controller prints what it shows', async () => {
  expect(await reader.follow('docs/paths/typescript-controller.md')).toEqual([]);
});

it('the path for a chaos test prints what it shows [needs nats-server]', async () => {
  expect(await reader.follow('docs/paths/chaos.md')).toEqual([]);
});
