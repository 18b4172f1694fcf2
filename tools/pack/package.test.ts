import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { UserProject } from './user-project.ts';

jest.setTimeout(400_000);

/** Needs no registry: the package has no dependencies. Other test runners are in the long test beside this one. */
describe('the installed package', () => {
  const folder = mkdtempSync(join(tmpdir(), 'orrery-test-package-'));
  const project = new UserProject(folder);
  const orrery = (...args: string[]) => project.run(join(folder, 'node_modules/.bin/orrery'), args);

  beforeAll(async () => project.install('--offline', await project.pack()));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));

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
