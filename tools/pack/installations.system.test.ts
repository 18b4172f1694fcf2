import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { zstdCompressSync } from 'node:zlib';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { MarkdownPage } from '../manual/markdown-page.ts';
import { declaredTests, passedTests } from './example-results.ts';
import { installNodes, type NodeOf } from './other-nodes.ts';
import { packedOnce } from './packed-once.ts';
import { missingRunners, UserProject } from './user-project.ts';

jest.setTimeout(400_000);

// Each test runner and each older Node once. The long test beside this one has every combination.
const folder = mkdtempSync(join(tmpdir(), 'orrery-test-installs-'));
const projectOn = (major: number) => new UserProject(join(folder, 'project'), nodeOf(major));
let nodeOf: NodeOf;

beforeAll(async () => {
  nodeOf = await installNodes([20, 22]);
  await projectOn(20).install(await packedOnce(), ...missingRunners());
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

it.each([
  ['jest-commonjs', 20],
  ['vitest-typescript', 22],
])('passes examples/%s on Node %i [1 in 4]', async (example, major) => {
  expect(await projectOn(major).run('node', ['--version'])).toContain(`v${major}.`);
  expect(passedTests(await projectOn(major).testExample(example))).toBe(declaredTests(example));
});

it('runs startCluster(), up and envtest on Node 20', async () => {
  const smoke = ['--test-reporter=tap', join(import.meta.dirname, 'smoke.mjs')];
  expect(await projectOn(20).run('node', smoke)).toContain('# pass 3');
});

it("runs the README's example, and has the chaos guide's [1 in 3]", async () => {
  const project = projectOn(20);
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
  const project = projectOn(24);
  project.copyExample('vitest-typescript');
  expect(await project.run('tsc', ['--project', 'vitest-typescript'])).toBe('');
});

it('unpacks Zstandard on Node 20', async () => {
  const project = new UserProject(join(folder, 'zstd'), nodeOf(20));
  const frames = ['first '.repeat(50_000), 'second'];
  writeFileSync(join(project.folder, 'layer'), Buffer.concat(frames.map((text) => zstdCompressSync(text))));
  const script = `fs.createReadStream('layer').pipe(require(process.argv[1]).createZstdDecompress()).pipe(process.stdout)`;
  expect(await project.run('node', ['-e', script, join(import.meta.dirname, '../bundle/node-20/zlib.mjs')])).toBe(
    frames.join(''),
  );
});

it('runs a cluster and a controller in each of two versions, in one process [1 in 3]', async () => {
  const project = projectOn(20);
  const next = join(project.folder, 'node_modules/orrery-next');
  cpSync(join(project.folder, 'node_modules/orrery'), next, { recursive: true });
  const manifest = join(next, 'package.json');
  writeFileSync(manifest, JSON.stringify({ ...JSON.parse(readFileSync(manifest, 'utf8')), version: '99.0.0' }));
  cpSync(join(import.meta.dirname, 'two-versions.fixture.cjs'), join(project.folder, 'both.cjs'));
  for (const major of [20, 24]) {
    const result = JSON.parse(await projectOn(major).run('node', ['both.cjs']));
    expect(result).toEqual({ shareCode: false, secrets: [['orrery'], ['orrery-next']] });
  }
});
