import { execFileSync } from 'node:child_process';
import { expect, it } from '@jest/globals';

const script = `require('./short-tmpdir.ts').provideShortTmpdir(); child_process.execSync('echo $TMPDIR').toString()`;

it.each([
  ['/var/tmp', '/var/tmp'],
  [`/var/folders/${'x'.repeat(36)}`, '/tmp'],
  [`/${'é'.repeat(12)}`, '/tmp'],
])('with TMPDIR=%s, the processes of a test use %s', (TMPDIR, used) => {
  const options = { cwd: import.meta.dirname, env: { TMPDIR }, encoding: 'utf8' } as const;
  expect(execFileSync(process.execPath, ['-p', script], options).trim()).toBe(used);
});
