/** @needs kubectl, nats-server */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it, jest } from '@jest/globals';
import { startCluster } from '@orrery/testing';
import { liveOnUpstream } from '../../../../../test/sdk/shipping/in-processes.ts';
import { UserProject } from '../../../../../tools/pack/user-project.ts';

jest.setTimeout(600_000);

const folder = mkdtempSync(join(tmpdir(), 'orrery-test-project-'));
const project = join(folder, "it's mine");
const env = {
  ...process.env,
  NODE_OPTIONS: '',
  npm_config_audit: 'false',
  KUBECONFIG: join(folder, 'kubeconfig'),
  KUBECACHEDIR: join(folder, 'cache'),
};

async function run(program: string, ...args: string[]): Promise<string> {
  try {
    return (await promisify(execFile)(program, args, { cwd: project, env })).stdout;
  } catch (error) {
    throw new Error(`${String(error)}${(error as { stdout: string }).stdout}`);
  }
}

beforeAll(async () => {
  const user = new UserProject(join(folder, 'user'));
  await user.installOrrery();
  await user.run(join(user.folder, 'node_modules/.bin/orrery'), ['new', 'controller', 'backup-plan', project]);
  await run('npm', 'install', '--prefer-offline');
  await run('npm', 'run', 'build');
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

it('passes its test', async () => {
  expect(await run('npm', 'test')).toContain('1 passed');
});

it('sweeps its experiment', async () => {
  expect(await run(process.execPath, 'dist/chaos.js', 'backup-plan-operator', 'kill')).toContain(
    'Passed: 1 of 1 cells',
  );
});

it('shows why its test fails [long]', async () => {
  const test = readFileSync(join(project, 'src/reconciler.test.ts'), 'utf8');
  mkdirSync(join(project, 'src/failing'));
  writeFileSync(
    join(project, 'src/failing/wrong.test.ts'),
    test.replaceAll("'./", "'../").replace('toBe(1)', 'toBe(7)'),
  );
  try {
    await expect(
      run(process.execPath, 'node_modules/vitest/vitest.mjs', 'run', '--dir', 'src/failing'),
    ).rejects.toThrow(/the check of "create" does not hold[\s\S]*expected 1 to be 7/);
  } finally {
    rmSync(join(project, 'src/failing'), { recursive: true });
  }
});

it('has the manifests that follow from its code', async () => {
  const computed = await run('npm', 'run', '--silent', 'manifests', 'example.org/backup-plan-operator:0.1.0');
  expect(readFileSync(join(project, 'manifests.yaml'), 'utf8')).toBe(computed);
});

it('runs as the service account of its manifests, and releases its Lease at SIGTERM [long]', async () => {
  const cluster = await startCluster({ https: true, time: 'real' });
  try {
    writeFileSync(env.KUBECONFIG, cluster.kubeconfig ?? '');
    await run('kubectl', 'apply', '-f', 'manifests.yaml');
    const token = await run('kubectl', 'create', 'token', '-n', 'backup-plan-operator', 'backup-plan-operator');
    const config = JSON.parse(await run('kubectl', 'config', 'view', '--raw', '-o', 'json'));
    config.users[0].user = { token: token.trim() };
    const KUBECONFIG = join(folder, 'account');
    writeFileSync(KUBECONFIG, JSON.stringify(config));
    const operator = spawn(process.execPath, ['dist/main.js'], {
      cwd: project,
      env: { ...env, KUBECONFIG },
      stdio: 'ignore',
    });
    const exit = once(operator, 'exit');
    try {
      await run('kubectl', 'apply', '-f', 'sample.yaml');
      await run('kubectl', 'wait', '--for=condition=Ready', '--timeout=60s', 'backupplan/shop');
      expect(await run('kubectl', 'get', 'backupplans')).toMatch(/shop +nginx:1.29 +2/);
    } finally {
      operator.kill();
    }
    // Nest raises the signal again after its shutdown hooks.
    expect(await exit).toEqual([null, 'SIGTERM']);
    const lease = ['get', 'lease', '-n', 'backup-plan-operator', 'backup-plan-operator'];
    expect(await run('kubectl', ...lease, '-o=jsonpath={.spec.holderIdentity}')).toBe('');
  } finally {
    await cluster.close();
  }
});

it("is installed, upgraded, failed over and uninstalled on upstream's control plane [needs kube-apiserver, etcd] [long]", async () => {
  await liveOnUpstream(project, join(folder, 'upstream'));
});

it.each([
  ['11.1.6', '11.1.6'],
  ['12.9.0', '12.8.0'],
])("works in the user's own Nest %s, as an application and with --service [long]", async (version, ofMicroservices) => {
  const nest = [`@nestjs/common@${version}`, `@nestjs/core@${version}`, `@nestjs/microservices@${ofMicroservices}`];
  await run(
    'npm',
    'install',
    '--prefer-offline',
    '--no-save',
    '--legacy-peer-deps',
    ...nest,
    'reflect-metadata@0.2.2',
    'rxjs@7.8.2',
  );
  cpSync(join(import.meta.dirname, 'testdata/own-nest.ts.txt'), join(project, 'src/own-nest.ts'));
  cpSync(join(import.meta.dirname, 'testdata/own-service.ts.txt'), join(project, 'src/own-service.ts'));
  await run('npm', 'run', 'build', '--', '--skipLibCheck');
  expect(await run(process.execPath, 'dist/own-nest.js')).toBe('tar:1\n1\n');

  const data = join(folder, version);
  const orrery = (...args: string[]) => run('node_modules/.bin/orrery', ...args, `--data=${data}`);
  const kubectl = (...args: string[]) => run('kubectl', `--kubeconfig=${data}/kubeconfig`, ...args);
  const services = ['--service=dist/service.js', '--service=dist/own-service.js'];
  await orrery('up', '--bus=nats', '--containers=simulated', '--port=0', `--owner=${process.pid}`, ...services);
  try {
    await kubectl('apply', '--validate=false', '-f', 'sample.yaml');
    await kubectl('wait', '--for=condition=Ready', '--timeout=60s', 'backupplan/shop');
    await kubectl('wait', '--for=create', '--timeout=60s', 'configmap/shop');
    expect(await kubectl('get', 'configmap/shop', '-o=jsonpath={.data.image}')).toBe('mirror.example/nginx:1.29');
  } finally {
    await orrery('down');
  }
});
