/** @needs linux, kubectl */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it, jest } from '@jest/globals';
import { create, Explorer } from './explorer.ts';

jest.setTimeout(300_000);

const user = new Explorer();
afterAll(() => user.leave());

const script = 'kubectl get --raw /version >> "$0"; kubectl get --raw "/apis/example.com/v1/notes?watch=1"';
const log = join(user.home, 'versions');
const operator = ['--', 'sh', '-c', script, log];

function takeSeenVersions(): string[] {
  const seen = new Set(readFileSync(log, 'utf8').match(/(?<="gitVersion": ?"v)\d+\.\d+/g));
  rmSync(log);
  return [...seen];
}

it('explores and replays on the given version, and warns of a replayed fault that never strikes', async () => {
  const failing = { steps: [{ ...create, check: 'false' }] };
  const { findings } = await user.report(failing, '--kubernetes-version', 'v1.37', ...operator);
  expect(takeSeenVersions()).toEqual(['1.37']);

  const plan = JSON.parse(readFileSync(join(user.home, findings[0]?.plan ?? ''), 'utf8'));
  const chances = [{ fault: 'lost-answer', step: 0, target: 'create configmaps in default', occurrence: 0 }];
  writeFileSync(join(user.home, 'plan.json'), JSON.stringify({ ...plan, chances }));
  const { faults, stderr } = await user.report({}, '--replay', 'plan.json', '--without', 'drift', ...operator);
  expect(takeSeenVersions()).toEqual(['1.37']);
  expect(faults).toEqual({});
  expect(stderr).toContain('the faults of the replayed plan never struck');
});
