import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { declaredTests, passedTests } from './example-results.ts';
import { installNodes, type NodeOf } from './other-nodes.ts';
import { packedOnce } from './packed-once.ts';
import { missingRunners, npmExamples, UserProject } from './user-project.ts';

jest.setTimeout(900_000);

const folder = mkdtempSync(join(tmpdir(), 'orrery-test-installs-'));
const projectOn = (major: number) => new UserProject(join(folder, 'project'), nodeOf(major));
let nodeOf: NodeOf;

beforeAll(async () => {
  nodeOf = await installNodes([20, 22, 24]);
  await projectOn(20).install(await packedOnce(), ...missingRunners());
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe.each([20, 22, 24, 26])('the package on Node %i', (major) => {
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
