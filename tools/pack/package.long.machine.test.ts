import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { declaredTests, passedTests } from './example-results.ts';
import { missingRunners, npmExamples, UserProject } from './user-project.ts';

jest.setTimeout(180_000);

/** The packed file in an empty folder. Git, npx and other versions of Node are in the test beside this one. */
describe('the package that people install', () => {
  const folder = mkdtempSync(join(tmpdir(), 'orrery-test-package-'));
  const project = new UserProject(folder);
  const orrery = (...args: string[]) => project.run(join(folder, 'node_modules/.bin/orrery'), args);

  beforeAll(async () => project.install(await project.pack(), ...missingRunners()));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  it('brings no other package along, and no install script', () => {
    const { packages } = JSON.parse(readFileSync(join(folder, 'package-lock.json'), 'utf8'));
    expect(Object.keys(packages['node_modules/orrery']).join()).not.toMatch(/dependencies|script/i);
  });

  it.each(npmExamples)('passes the tests of examples/%s', async (example) => {
    expect(passedTests(await project.testExample(example))).toBe(declaredTests(example));
  });

  it('has types that the compiler accepts with all checks', async () => {
    project.copyExample('vitest-typescript');
    expect(await project.run('tsc', ['--project', 'vitest-typescript'])).toBe('');
  });

  it('writes the project of a new controller', async () => {
    await orrery('new', 'controller', 'website');
    expect(readFileSync(join(folder, 'website/src/kind.ts'), 'utf8')).toContain("kind: 'Website'");
  });

  it('runs a cluster from the command line', async () => {
    expect(await orrery('up', '--bus=memory', '--port=0', `--owner=${process.pid}`)).toMatch(/ready/);
    expect(await orrery('events', 'registry.core.nodes')).toMatch(/ADDED +nodes node-1/);
    expect(await orrery('down')).toMatch(/stopped/);
  });
});
