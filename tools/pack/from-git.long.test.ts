/** @needs git, tar */
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, expect, it } from '@jest/globals';
import { ORRERY_VERSION } from '@orrery/service';
import { declaredTests, passedTests } from './example-results.ts';
import { packedOnce } from './packed-once.ts';
import { checkout, UserProject } from './user-project.ts';

const folder = mkdtempSync(join(tmpdir(), 'orrery-test-git-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

it("installs from git, with the tarball's files and its own commit", async () => {
  const project = new UserProject(join(folder, 'project'));
  const repository = join(folder, 'orrery.git');
  const commit = await commitWorkingTree(project, repository);

  await project.install(`git+${pathToFileURL(repository)}`);

  await project.run('tar', ['-xzf', await packedOnce()]);
  expect(filesIn(join(project.folder, 'node_modules/orrery'))).toEqual(filesIn(join(project.folder, 'package')));
  expect(await project.run('npx', ['--no-install', 'orrery', 'version'])).toContain(
    `orrery ${ORRERY_VERSION} (${commit})\n`,
  );
  expect(passedTests(await project.testExample('node-test'))).toBe(declaredTests('node-test'));
}, 900_000);

/** Into a new repository, so that uncommitted changes are tested, and the checkout needs no history. */
async function commitWorkingTree(project: UserProject, repository: string): Promise<string> {
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.org'];
  const git = (...args: string[]) =>
    project.run('git', [...author, `--git-dir=${repository}`, `--work-tree=${checkout}`, ...args]);
  await project.run('git', ['init', '--bare', repository]);
  await git('add', '--all');
  await git('commit', '--quiet', '--no-gpg-sign', '--message=working tree');
  return (await git('rev-parse', 'HEAD')).slice(0, 8);
}

/** Without the hashes in the names of the bundle's parts, which depend on the commit. */
function filesIn(directory: string): string[] {
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => relative(directory, join(parentPath, name.replace(/^part-\w+/, 'part'))))
    .sort();
}
