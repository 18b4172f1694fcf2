import { spawnSync } from 'node:child_process';
import { expect, it } from '@jest/globals';
import { compilerTierFlags } from './compiler-tiers.ts';

it('has flags for this Node, which accepts them', () => {
  expect(compilerTierFlags).not.toEqual([]);
  const { status, stderr } = spawnSync(process.execPath, [...compilerTierFlags, '--eval', '0'], { encoding: 'utf8' });
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
});
