import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { passedTests } from '../../tools/pack/example-results.ts';
import { UserProject } from '../../tools/pack/user-project.ts';
import { needsOf, releasedPrograms, runProgram } from './released-programs.ts';

const timeoutMs = 400_000;

let project: UserProject;
beforeAll(async () => {
  project = new UserProject(mkdtempSync(join(tmpdir(), 'orrery-test-releases-')));
  await project.installOrrery();
}, timeoutMs);
afterAll(() => rmSync(project.folder, { recursive: true, force: true }));

for (const program of releasedPrograms()) {
  const needs = needsOf(program);
  it(
    `${program} of the last release passes [1 of programs]${needs.length > 0 ? ` [needs ${needs.join(', ')}]` : ''}`,
    async () => {
      expect(passedTests(await runProgram(project, program))).toBeGreaterThan(0);
    },
    timeoutMs,
  );
}
