/**
 * Type-checks the tests of one project against the packages' declarations; its sources are checked by its build, and here for tasks that never run.
 *
 *   node tools/nx/typecheck.ts apps/dns
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const root = join(import.meta.dirname, '../..');
const [project = ''] = process.argv.slice(2);
const folder = join(root, 'node_modules/.cache/orrery/typecheck', project);
const isPackage = /^(apps|libs)\//.test(project);

mkdirSync(folder, { recursive: true });
const config = {
  extends: join(root, 'tsconfig.test.json'),
  compilerOptions: { tsBuildInfoFile: 'tsbuildinfo', rootDir: root },
  // A package may have no tests, and the compiler rejects an empty list.
  include: (isPackage ? ['src/index.ts', 'src/**/*.test.ts'] : ['.']).map((pattern) => join(root, project, pattern)),
  references: ['apps/orrery', 'libs/testing', 'libs/sim'].map((path) => ({ path: join(root, path) })),
};
writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify(config));
const compiler = join(root, 'node_modules/typescript/bin/tsc');
// A page has its own configuration, with the DOM.
for (const checked of [folder, join(root, project, 'web')].filter((path) => existsSync(path)))
  process.exitCode ||= spawnSync(process.execPath, [compiler, '-p', checked], { stdio: 'inherit' }).status ?? 1;
if (isPackage) {
  const args = [join(root, 'tools/lint/unrun-tasks.ts'), join(root, project)];
  process.exitCode ||= spawnSync(process.execPath, args, { stdio: 'inherit' }).status ?? 1;
}
