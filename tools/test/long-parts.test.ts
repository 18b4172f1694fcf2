import { execFileSync, spawnSync } from 'node:child_process';
import { globSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { matrixFaults } from '../../libs/chaos/src/sweep/matrix/matrix-plan.ts';
import { affectedParts, longPartNames, planOfPart } from './long-parts.ts';
import { testFiles } from './tiers.ts';

const all = testFiles();
const seed = Number(process.env.ORRERY_TEST_SEED);
const parts = longPartNames.map((name) => {
  const steps = planOfPart(name, all)
    .flat(2)
    .filter((step) => typeof step !== 'string');
  return { name, files: steps.flatMap(({ files }) => files), variables: steps[0]?.variables ?? {} };
});

const filesWith = (variable: string) => parts.flatMap(({ files, variables }) => (variable in variables ? files : []));
/** What the parts that run a file give to a variable. */
const valuesOf = (file: string, variable: string) =>
  parts.flatMap(({ files, variables }) => (files.some((path) => path.includes(file)) && variables[variable]) || []);
const range = (first: number, length: number) => Array.from({ length }, (_, at) => first + at);

describe('the parts of the long tier', () => {
  it('run every test file whole', () => {
    const whole = new Set(filesWith('ORRERY_TEST_LONG'));
    expect(all.filter((path) => !whole.has(path))).toEqual([]);
  });

  it('each have files, and a name of their own', () => {
    expect(parts.filter(({ files }) => files.length === 0)).toEqual([]);
    expect([...new Set(longPartNames)]).toEqual(longPartNames);
  });

  it('run each file of CI once in reversed order', () => {
    expect(filesWith('ORRERY_TEST_ORDER').sort()).toEqual(all.filter((path) => !path.includes('.long.')));
  });

  it.each(['ORRERY_TEST_STORAGE', 'ORRERY_TEST_OBJECTS'])('repeat the API tests with %s', (variable) => {
    const apiTests = all.filter((path) => path.startsWith('test/api/') && !path.includes('.machine.'));
    expect(filesWith(variable)).toEqual(expect.arrayContaining(apiTests));
  });

  it("include one with another seed than the run's", () => {
    expect(parts.flatMap(({ variables }) => variables.ORRERY_TEST_SEED ?? [])).toEqual([`${seed + 1000}`]);
  });

  it.each([
    ['robustness/campaign.', 'ORRERY_SEED', 'ORRERY_RUNS', 100],
    ['every-file.long', 'ORRERY_SEED', 'ORRERY_RUNS', 24],
    ['damaged-files.long', 'ORRERY_SEED', 'ORRERY_RUNS', 24],
    ['stored-events.long', 'ORRERY_SEED', 'ORRERY_RUNS', 30],
    ['real-faults.long', 'ORRERY_SEED', 'ORRERY_RUNS', 200],
    ['storage.simulation', 'SIM_FROM', 'SIM_SEEDS', 200],
    ['cluster.simulation', 'SIM_FROM', 'SIM_SEEDS', 200],
  ])('divide the runs of %s without a gap or an overlap', (file, from, count, total) => {
    const counts = valuesOf(file, count).map(Number);
    const seeds = valuesOf(file, from).flatMap((first, at) => range(Number(first), counts[at] ?? 0));
    expect(seeds).toEqual(range(seed, total));
  });

  it.each([
    ['hosts/matrix.', 'ORRERY_MATRIX_FAULTS', matrixFaults],
    ['hosts/campaign.', 'ORRERY_HOSTS', range(1, 5).map(String)],
    ['hosts/operator.', 'ORRERY_OPERATOR_SEEDS', range(1, 20).map(String)],
  ])('divide %s by %s, and leave nothing out', (file, variable, expected) => {
    expect(valuesOf(file, variable).join().split(',').sort()).toEqual(expected.toSorted());
  });
});

describe('a change', () => {
  it('of any package affects a part with integration tests', () => {
    const integration = parts.filter(({ files }) => files.every((path) => path.startsWith('test/')));
    const isTested = (path: string) =>
      affectedParts([`${path}/index.ts`]).some((name) => integration.some((part) => part.name === name));
    // The simulator is a test itself.
    expect(globSync('{apps,libs}/*/src').filter((path) => !isTested(path))).toEqual(['libs/sim/src']);
  });

  it.each([
    ['apps/dashboard/src/index.ts', ['apps', 'dashboard']],
    ['libs/raft/src/raft.test.ts', ['libs', 'reversed-packages', 'another-seed']],
    ['test/hosts/soak.long.machine.test.ts', ['hosts-soak']],
    ['test/sdk/new.long.test.ts', ['sdk']],
    ['test/hosts/README.md', []],
    ['docs/guides/chaos.md', []],
  ])('of %s affects %j', (path, names) => {
    expect(affectedParts([path])).toEqual(names);
  });

  it('of Raft affects its campaigns, and not the dashboard', () => {
    const names = affectedParts(['libs/raft/src/raft.ts']);
    expect(names).toEqual(expect.arrayContaining(['simulator-storage-seeds', 'real-faults-4', 'hosts-campaign-1']));
    expect(names).not.toContain('dashboard');
  });
});

describe('--list', () => {
  const list = (...words: string[]) =>
    spawnSync(process.execPath, ['tools/test/main.ts', '--long', '--list', ...words], { encoding: 'utf8' });

  it('prints every part', () => {
    expect(list()).toMatchObject({ status: 0, stdout: `${longPartNames.join('\n')}\n` });
  });

  it('rejects an unknown part', () => {
    expect(list('--part=all')).toMatchObject({ status: 2, stderr: expect.stringContaining('no part is named "all"') });
  });

  it('prints the parts that the changes of a checkout affect, after the named ones [needs git]', () => {
    const cwd = mkdtempSync(join(tmpdir(), 'orrery-parts-'));
    try {
      const identity = ['-c', 'user.name=test', '-c', 'user.email=test@example.com'];
      execFileSync('git', ['init', '--quiet', '--initial-branch=main'], { cwd });
      execFileSync('git', [...identity, 'commit', '--quiet', '--allow-empty', '--message=first'], { cwd });
      mkdirSync(join(cwd, 'apps/dashboard'), { recursive: true });
      writeFileSync(join(cwd, 'apps/dashboard/new.ts'), '');
      const words = [resolve('tools/test/main.ts'), '--long', '--list', '--affected', '--part=sdk'];
      expect(execFileSync(process.execPath, words, { cwd, encoding: 'utf8' })).toBe('sdk\napps\ndashboard\n');
    } finally {
      rmSync(cwd, { recursive: true });
    }
  });
});
