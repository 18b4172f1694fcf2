import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { zstdCompressSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { declaredTests, passedTests } from './example-results.ts';
import { checkout, missingRunners, npmExamples, UserProject } from './user-project.ts';

jest.setTimeout(900_000);

const folder = mkdtempSync(join(tmpdir(), 'orrery-test-installs-'));
/** The package with the program itself, which the install script of the package `node` would fetch. */
const nodePackage = `node-${process.platform}-${process.arch}`.replace('darwin-arm64', 'bin-darwin-arm64');
const otherNodes = { 20: '20.19.0', 22: '22.12.0', 26: '26.15.1' };
const nodeOf = (major: number): string =>
  major in otherNodes ? join(folder, `nodes/node_modules/node-${major}/bin/node`) : process.execPath;
let packed: string;

beforeAll(async () => {
  const nodes = new UserProject(join(folder, 'nodes'));
  const aliases = Object.entries(otherNodes).map(([major, version]) => `node-${major}@npm:${nodePackage}@${version}`);
  [packed] = await Promise.all([nodes.pack(), nodes.install('--no-bin-links', ...aliases)]);
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

// Each is installed once, with the oldest Node. From git comes the last commit, not the working tree.
describe.each(['file', 'git'])('the package from %s', (source) => {
  const projectOn = (major: number) => new UserProject(join(folder, source), nodeOf(major));
  beforeAll(() =>
    projectOn(20).install(source === 'git' ? `git+${pathToFileURL(checkout)}` : packed, ...missingRunners()),
  );

  describe.each([20, 22, 24, 26])('on Node %i', (major) => {
    it('runs a cluster with npx', async () => {
      const project = projectOn(major);
      const orrery = (...args: string[]) => project.run('npx', ['--no-install', 'orrery', ...args]);
      expect(await project.run('node', ['--version'])).toContain(`v${major}.`);
      const greeting = await orrery('up', '--bus=memory', '--port=0', `--owner=${process.pid}`);
      const [, example = ''] = /apply -f (node_modules\/orrery\/\S+)/.exec(greeting) ?? [];
      const access = ['--kubeconfig=.orrery/kubeconfig', '--cache-dir=cache'];
      await project.run('kubectl', [...access, 'apply', '-f', example]);
      await project.run('kubectl', [...access, 'rollout', 'status', 'deployment/hello', '--timeout=60s']);
      expect(await orrery('down')).toMatch(/stopped/);
    });

    it("passes the workflow's check of startCluster(), up and envtest", async () => {
      const smoke = ['--test-reporter=tap', join(import.meta.dirname, 'smoke.mjs')];
      expect(await projectOn(major).run('node', smoke)).toContain('# pass 3');
    });

    it.each(npmExamples)('passes examples/%s', async (example) => {
      expect(passedTests(await projectOn(major).testExample(example))).toBe(declaredTests(example));
    });
  });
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

describe('two versions in one tree', () => {
  const projectOn = (major: number) => new UserProject(join(folder, 'both'), nodeOf(major));
  beforeAll(async () => {
    const project = projectOn(24);
    await project.run('tar', ['-xzf', packed]);
    const manifest = join(project.folder, 'package/package.json');
    writeFileSync(manifest, JSON.stringify({ ...JSON.parse(readFileSync(manifest, 'utf8')), version: '99.0.0' }));
    await project.install('--install-links', packed, 'orrery-next@file:package');
    cpSync(join(import.meta.dirname, 'two-versions.fixture.cjs'), join(project.folder, 'both.cjs'));
  });

  it.each([20, 24])('run a cluster and a controller each, in one process of Node %i', async (major) => {
    expect(JSON.parse(await projectOn(major).run('node', ['both.cjs']))).toEqual({
      shareCode: false,
      secrets: [['orrery'], ['orrery-next']],
    });
  });
});
