import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from '@jest/globals';
import { writeTar } from '@orrery/runtime/tar';
import { contextDigest, dockerfilePath, imageContext } from './image-context.driver.ts';

const programs = 'dist/apps/orrery/dist/programs';
const forImage = ['LICENSE', 'NOTICE', `${programs}/orrery.js`, `${programs}/part-AB12.js`, dockerfilePath];
const forHost = ['dist/types/testing.d.ts', `${programs}/product.js`, `${programs}/compiled/cache`];

let directory: string;
const dist = () => join(directory, 'dist');

function write(path: string, text = path): void {
  mkdirSync(dirname(join(directory, path)), { recursive: true });
  writeFileSync(join(directory, path), text);
}

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'orrery-package-'));
  for (const path of [...forImage, ...forHost]) write(path);
});
afterEach(() => rmSync(directory, { recursive: true }));

it("an installed package's context has only what the command needs", async () => {
  const expected = writeTar(forImage.map((path) => ({ path, type: 'file', content: Buffer.from(path) })));
  expect(Buffer.compare(await imageContext(dist()), expected)).toBe(0);
});

it("the digest changes with the image's files, and not with the host's", () => {
  const first = contextDigest(dist());
  for (const path of forHost) write(path, 'changed');
  expect(contextDigest(dist())).toBe(first);
  write(dockerfilePath, 'changed');
  expect(contextDigest(dist())).not.toBe(first);
});

it('the image has the Node that the package requires', () => {
  const read = (path: string) => readFileSync(join(import.meta.dirname, path), 'utf8');
  const { node } = JSON.parse(read('../../../../../package.json')).engines;
  expect(read('../../../docker/Dockerfile')).toContain(
    `ARG NODE_IMAGE=docker.io/library/node:${node.replace(/^>=(\d+\.\d+).*/, '$1')}.`,
  );
});
