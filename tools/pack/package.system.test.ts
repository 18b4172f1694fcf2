import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { ORRERY_VERSION } from '@orrery/service';
import { buildText } from '../../apps/orrery/src/host/own-build.ts';
import { sourceCommit } from '../bundle/source-commit.ts';
import { checkout, UserProject } from './user-project.ts';

jest.setTimeout(400_000);

/** Needs no registry: the package has no dependencies. Other test runners are in `installations.long.test.ts`. */
describe('the installed package', () => {
  const folder = mkdtempSync(join(tmpdir(), 'orrery-test-package-'));
  const project = new UserProject(folder);
  const orrery = (...args: string[]) => project.run(join(folder, 'node_modules/.bin/orrery'), args);

  beforeAll(() => project.installOrrery());
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

  it('brings no other package along, and no install script', () => {
    const { packages } = JSON.parse(readFileSync(join(folder, 'package-lock.json'), 'utf8'));
    const { peerDependencies: _, peerDependenciesMeta, ...rest } = packages['node_modules/orrery'];
    expect(Object.keys(rest).join()).not.toMatch(/dependencies|script/i);
    expect(peerDependenciesMeta).toEqual({ testcontainers: { optional: true } });
    expect(Object.keys(packages)).toEqual(['', 'node_modules/orrery']);
  });

  it.each([
    'LICENSE',
    'NOTICE',
    'clients/python/pyproject.toml',
    'clients/python/pytest_orrery.py',
    'clients/python/orrery_cluster.py',
  ])('carries %s', (file) => {
    expect(readFileSync(join(folder, 'node_modules/orrery', file))).toEqual(readFileSync(join(checkout, file)));
  });

  it('has no file that Go or controller-gen would load from node_modules', () => {
    expect(globSync('node_modules/orrery/**/{*.go,go.mod}', { cwd: folder })).toEqual([]);
  });

  it('prints its version and commit', async () => {
    const build = { version: ORRERY_VERSION, commit: sourceCommit(checkout) };
    expect(JSON.parse(await orrery('version', '--json'))).toEqual(build);
    expect(await orrery('version')).toBe(`orrery ${buildText(build)}\n`);
  });

  it('passes the tests of examples/node-test', async () => {
    expect(await project.testExample('node-test')).toMatch(/ pass [1-9]\d*\n. fail 0\n/);
  });

  it("serves a test cluster's dashboard", async () => {
    const script = `import { startCluster } from 'orrery/testing';
      const cluster = await startCluster();
      console.log((await fetch((await cluster.dashboard()).origin + '/assets/main.js')).status);
      await cluster.close();`;
    expect(await project.run(process.execPath, ['--input-type=module', '-e', script])).toMatch(/200/);
  });

  it('runs a cluster from the command line', async () => {
    expect(await orrery('up', '--bus=memory', '--port=0', `--owner=${process.pid}`)).toMatch(/ready/);
    expect(await orrery('events', 'registry.core.nodes')).toMatch(/ADDED +nodes node-1/);
    const [url] = (await orrery('dashboard', '--no-open')).split('\n');
    expect((await fetch(new URL('/assets/main.js', url))).status).toBe(200);
    expect(await orrery('down')).toMatch(/stopped/);
  });
});
