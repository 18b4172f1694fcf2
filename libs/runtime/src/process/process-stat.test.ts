import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { processStat } from './process-stat.ts';

const onLinux = process.platform === 'linux';

it('reads the fields behind a name that contains blanks and parentheses', () => {
  const script = `import { processStat } from ${JSON.stringify(join(import.meta.dirname, 'process-stat.ts'))};
    process.title = 'a) Z 1 (b';
    console.log(JSON.stringify(processStat('self') ?? null));`;
  const { stdout } = spawnSync(process.execPath, ['--input-type=module', '-e', script], { encoding: 'utf8' });
  expect(JSON.parse(stdout)).toEqual(onLinux ? expect.objectContaining({ state: 'R', parent: process.pid }) : null);
});

it('has nothing for a process that has exited', () => {
  expect(processStat(spawnSync(process.execPath, ['--version']).pid)).toBeUndefined();
});
