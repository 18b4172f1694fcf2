import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { runFixtures } from './jest.fixture.ts';
import { nodeOnlyEnvironment } from './node-only.ts';
import { type Plan, planOfFiles, planOfTier } from './plans.ts';
import { testFiles, tiersOfFile } from './tiers.ts';

const directory = mkdtempSync(join(tmpdir(), 'orrery-tiers-'));
afterAll(() => rmSync(directory, { recursive: true }));

describe('the tiers', () => {
  it.each([
    ['state-machine.test.ts', '', ['quick']],
    ['a.test.ts', '/** @needs linux */', ['quick']],
    ['a.test.ts', '/**\n * About.\n * @needs linux, go\n */', ['system']],
    ['a.test.ts', "it('b [needs kubectl]')", ['quick', 'system']],
    ['a.machine.test.ts', '', ['system']],
    ['a.system.test.ts', '', ['system']],
    ['a.long.machine.test.ts', '', ['long']],
  ])('of %s, row %#, follow from its name and needs', (path, text, tiers) => {
    expect(tiersOfFile(path, text)).toEqual(tiers);
  });

  const stepsOf = (plan: Plan) => plan.flat(2).filter((step) => typeof step !== 'string');

  it('of CI run every file but the long ones, and no step is empty', () => {
    const all = testFiles();
    const steps = stepsOf([...planOfTier('quick', all), ...planOfTier('system', all)]);
    const inCi = new Set(steps.flatMap(({ files }) => files));
    expect([...inCi].sort()).toEqual(all.filter((path) => !path.includes('.long.')));
    expect(steps.filter(({ files }) => files.length === 0)).toEqual([]);
  });

  it('run a file with @alone after the others, with nothing beside it', () => {
    const [alone, other] = [join(directory, 'alone.system.test.ts'), join(directory, 'other.system.test.ts')];
    writeFileSync(alone, '/** @alone */');
    writeFileSync(other, '');
    for (const plan of [planOfTier('system', [alone, other]), planOfFiles([alone, other], 'long')])
      expect(plan.at(-1)).toMatchObject([[{ files: [other] }, { files: [alone], workers: 1 }]]);
  });

  it.each([
    ['quick', 'npm test', ['plain']],
    ['system', 'npm run test:system', ['shell', 'inherited']],
  ] as const)('divide a file: %s runs its own tests, and says how to rerun them', (tier, command, words) => {
    const { failures, skipped, stdout } = runFixtures('two-tiers', tier);
    const subject = 'tools/test/testdata/two-tiers.fixture.ts';
    const variables = ['ORRERY_TEST_SEED', 'ORRERY_TEST_ORDER'].filter((name) => process.env[name]);
    const rerun = `${variables.map((name) => `${name}=${process.env[name]}`).join(' ')} ${command} -- ${subject}`;
    expect(failures).toEqual([
      { subject, rerun, details: words.map((word) => expect.stringContaining(`ran ${word}`)) },
    ]);
    expect(skipped).toEqual([]);
    expect(stdout).toContain(`FAIL ${subject}`);
  });

  it('fail a test that neither would run', () => {
    expect(runFixtures('hidden-need', 'quick').failures[0]?.details.join()).toContain('no tier would run "computed');
  });

  it.each([
    ['no-such-file', 'no test file matches no-such-file'],
    ['--part=api', 'only npm run test:long has parts'],
    [
      'test/node/unusual-host',
      'test/node/unusual-host is in another tier; use npm run check -- test/node/unusual-host',
    ],
  ])('reject npm test -- %s instead of passing no test', (pattern, message) => {
    const outcome = spawnSync(process.execPath, ['tools/test/main.ts', '--quick', pattern], { encoding: 'utf8' });
    expect(outcome).toMatchObject({ status: 2, stderr: `${message}\n` });
  });
});

it('the quick tier finds no other binary of the host, and has an empty home', () => {
  const env = nodeOnlyEnvironment(directory);
  const finds = (name: string) => spawnSync('sh', ['-c', `command -v ${name}`], { env }).status === 0;
  expect(['node', 'tsc', 'kubectl', 'git', 'bash'].filter(finds)).toEqual(['node', 'tsc']);
  expect(readdirSync(env.HOME ?? '')).toEqual([]);
});

it("a property without a seed gets the run's", async () => {
  const failing = fc.property(fc.nat(), () => false);
  await expect(fc.assert(failing)).rejects.toThrow(`seed: ${process.env.ORRERY_TEST_SEED},`);
});

it.each([
  ['echo 5 passed, 0 failed', '12 passed, 0 failed', 0],
  ['echo 5 passed, 2 failed; exit 1', '12 passed, 2 failed', 1],
  ['echo 5 passed, 0 failed; exit 1', '12 passed, 1 failed', 1],
  ['echo no count', '7 passed, 1 failed', 1],
])('.ci/run adds a second tier to "%s" [needs bash]', (first, total, status) => {
  const second = 'printf "Costliest files:\\n  slow.test.ts\\n\\n7 passed, 0 failed\\n"';
  const npm = `#!/bin/sh\ncase $2 in test) ${first};; test:system) ${second};; esac`;
  writeFileSync(join(directory, 'npm'), npm, { mode: 0o755 });
  const outcome = spawnSync('.ci/run', { env: { PATH: directory + delimiter + process.env.PATH }, encoding: 'utf8' });
  expect([outcome.stdout.trimEnd().split('\n').at(-1), outcome.status]).toEqual([total, status]);
  expect(outcome.stdout).toContain('npm run test:system: Costliest files:\n  slow.test.ts\n');
  expect(outcome.stdout).toMatch(/test:system: 7 ok and 0 not, in \d+ s, with \d+ s of CPU time, \d+% idle\n/);
});
