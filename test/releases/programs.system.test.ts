import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { passedTests } from '../../tools/pack/example-results.ts';
import { checkout, UserProject } from '../../tools/pack/user-project.ts';
import { needsOf, programsOf, runProgram } from './released-programs.ts';
import { releases } from './releases.ts';

const timeoutMs = 400_000;

let project: UserProject;
beforeAll(async () => {
  project = new UserProject(mkdtempSync(join(tmpdir(), 'orrery-test-releases-')));
  await project.installOrrery();
  // The first release had no package: its programs import a checkout's workspaces.
  symlinkSync(join(checkout, 'node_modules/@orrery'), join(project.folder, 'node_modules/@orrery'), 'junction');
}, timeoutMs);
afterAll(() => rmSync(project.folder, { recursive: true, force: true }));

for (const release of releases) {
  for (const program of programsOf(release)) {
    const needs = needsOf(release, program);
    it(
      `${program} of release ${release} passes [2 of programs]${needs.length > 0 ? ` [needs ${needs.join(', ')}]` : ''}`,
      async () => {
        expect(passedTests(await runProgram(project, release, program))).toBeGreaterThan(0);
      },
      timeoutMs,
    );
  }
}
