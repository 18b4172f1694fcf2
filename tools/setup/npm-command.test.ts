import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { npmCommand } from './npm-command.mjs';

const inScript = { npm_execpath: '/npm/bin/npm-cli.js' };

it.each([
  ['in an npm script', 'win32', inScript, ['/nodejs/node', '/npm/bin/npm-cli.js']],
  ['on Windows', 'win32', {}, ['/nodejs/node', '/nodejs/node_modules/npm/bin/npm-cli.js']],
  ['in a script of pnpm', 'linux', { npm_execpath: '/pnpm/pnpm.cjs' }, ['npm']],
] as const)('runs npm without a shell %s', (_name, platform, env, command) => {
  expect(npmCommand(['pack'], { platform, env, execPath: '/nodejs/node' }).flat()).toEqual([...command, 'pack']);
});

it('has no npm script that needs a POSIX shell', () => {
  const { scripts } = JSON.parse(readFileSync(join(import.meta.dirname, '../../package.json'), 'utf8'));
  expect(Object.values<string>(scripts).filter((script) => /(^|&& )\w+=|[$';`]/.test(script))).toEqual([]);
});
