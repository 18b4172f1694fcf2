import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from '@jest/globals';
import { toolchainEnv } from './toolchain-env.ts';

const home = mkdtempSync(join(tmpdir(), 'home-'));
afterAll(() => rmSync(home, { recursive: true }));

it("keeps the user's packages of a framework build of Python visible on macOS", () => {
  const base = join(home, 'Library/Python/3.13');
  const baseOn = (platform: NodeJS.Platform) => toolchainEnv(platform, home, { PATH: home }).PYTHONUSERBASE;
  writeFileSync(join(home, 'python3'), `#!/bin/sh\necho '${base}'\n`, { mode: 0o755 });
  expect(baseOn('darwin')).toBe(join(home, '.local'));
  mkdirSync(base, { recursive: true });
  expect(baseOn('darwin')).toBe(base);
  expect(baseOn('linux')).toBe(join(home, '.local'));
});
