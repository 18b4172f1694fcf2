import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { MarkdownPage } from '../manual/markdown-page.ts';
import { declaredTests, passedTests } from './example-results.ts';
import { packedOnce } from './packed-once.ts';
import { checkout, missingRunners, UserProject } from './user-project.ts';

jest.setTimeout(400_000);

const { engines } = JSON.parse(readFileSync(join(checkout, 'package.json'), 'utf8'));
const folder = mkdtempSync(join(tmpdir(), 'orrery-test-installs-'));
const project = new UserProject(join(folder, 'project'));

beforeAll(async () => project.install(await packedOnce(), ...missingRunners()));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

it.each(['jest-commonjs', 'vitest-typescript'])('passes examples/%s', async (example) => {
  expect(passedTests(await project.testExample(example))).toBe(declaredTests(example));
});

it('runs startCluster(), up and envtest', async () => {
  const smoke = ['--test-reporter=tap', join(import.meta.dirname, 'smoke.mjs')];
  expect(await project.run('node', smoke)).toContain('# pass 3');
});

it("runs the README's example, and has the chaos guide's", async () => {
  const [example = ''] = new MarkdownPage('tools/pack/README.md').blocks('js');
  const experiment = 'node_modules/orrery/dist/k8s-manifests/experiments/dying-pods.yaml';
  const script = `process.on('warning', (warning) => console.log(warning.name));
    ${example}
    console.log((await import('node:fs')).existsSync('${experiment}'));`;
  const output = await project.run('node', ['--input-type=module', '-e', script]);
  expect(output).toContain('true');
  expect(output).not.toContain('MaxListenersExceededWarning');
});

it('has types that the compiler accepts with all checks', async () => {
  project.copyExample('vitest-typescript');
  expect(await project.run('tsc', ['--project', 'vitest-typescript'])).toBe('');
});

it('tells an older Node in one sentence what it needs: the command, an import, and the scripts of a clone', async () => {
  const name = `node-${process.platform}-${process.arch}`.replace('darwin-arm64', 'bin-darwin-arm64');
  const older = new UserProject(join(folder, 'older'));
  await older.install('--no-bin-links', `${name}@20.19.0`);
  const run = (...args: string[]) =>
    spawnSync(join(older.folder, 'node_modules', name, 'bin/node'), args, {
      cwd: project.folder,
      env: project.env,
      encoding: 'utf8',
    });
  const sentence = `Orrery needs Node ${engines.node.replace('>=', '')} or later, and this is Node 20.19.0.\n`;

  const scripts = ['tools/setup/main.mjs', 'tools/setup/build.mjs'].map((path) => join(checkout, path));
  for (const program of ['node_modules/.bin/orrery', ...scripts])
    expect(run(program, '--npm-only')).toMatchObject({ status: 1, stdout: '', stderr: sentence });
  const script = "import('orrery/testing').catch(({ message }) => console.log(message))";
  expect(run('--input-type=module', '--eval', script).stdout).toBe(sentence);
});

it('runs a cluster and a controller in each of two versions, in one process', async () => {
  const next = join(project.folder, 'node_modules/orrery-next');
  cpSync(join(project.folder, 'node_modules/orrery'), next, { recursive: true });
  const manifest = join(next, 'package.json');
  writeFileSync(manifest, JSON.stringify({ ...JSON.parse(readFileSync(manifest, 'utf8')), version: '99.0.0' }));
  cpSync(join(import.meta.dirname, 'two-versions.fixture.cjs'), join(project.folder, 'both.cjs'));
  const result = JSON.parse(await project.run('node', ['both.cjs']));
  expect(result).toEqual({ shareCode: false, secrets: [['orrery'], ['orrery-next']] });
});
