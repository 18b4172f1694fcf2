/** @needs kubectl */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { orreryScript, User } from '../support/command-user.ts';
import { EnvtestControlPlane } from './envtest-control-plane.ts';

describe("envtest's programs [ordered]", () => {
  const user = new User();
  const folder = "it's $(here)";
  const plane = new EnvtestControlPlane(user, folder);
  const kubectl = plane.kubectl.bind(plane);

  beforeAll(async () => {
    plane.write(
      'audit.yaml',
      'apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{ level: Metadata, users: [admin] }]',
    );
    await user.orrery('envtest', folder);
    await plane.start('--profiling --audit-policy-file=audit.yaml --audit-log-path=audit.log');
    await plane.servers[0]?.prints(/--profiling is ignored/);
  });
  afterAll(() => user.leave());

  it('roll a Deployment out, and write it into the audit log', async () => {
    await kubectl('create deployment web --image=web --replicas=2');
    expect(await kubectl('rollout status deployment/web')).toContain('successfully rolled out');
    expect(readFileSync(join(user.home, 'audit.log'), 'utf8')).toContain('"resource":"deployments"');
  });

  it('have the default StorageClass without a preset', async () => {
    await kubectl('wait --for=create storageclass/orrery-local');
  });

  it('take the range of Services, and can be reached from orrery list', async () => {
    const [{ kubeconfig }] = JSON.parse(await user.orrery('list', '--json'));
    expect(await user.run('kubectl', '--kubeconfig', kubeconfig, 'get', 'service', 'kubernetes')).toContain('10.0.0.1');
  });

  it('issue tokens that are held to their roles', async () => {
    await kubectl('create serviceaccount robot');
    const token = (await kubectl('create token robot')).trim();
    expect(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString()).toContain('"iss":"https://suite"');
    await expect(kubectl('get pods', `--token=${token}`)).rejects.toThrow('default:robot" cannot list');
  });

  it.each([
    [['--', 'true'], 1, 'true started no Orrery API server; check'],
    [['--', 'sh', '-c', '"$TEST_ASSET_KUBE_APISERVER" --help && exit 7'], 7, 'sh started no Orrery API server\n'],
    [['--', 'no-such-make'], 127, 'command not found'],
    [['make', 'test'], 2, 'a command after --'],
  ])('fail a command that starts none of them: %j', async (args, code, message) => {
    const running = user.start(orreryScript, 'envtest', ...args);
    expect((await running.ended).stderr).toContain(message);
    expect(running.child.exitCode).toBe(code);
  });

  it('are written to a directory that follows --', async () => {
    const { stdout } = await user.start(orreryScript, 'envtest', '--', '-assets').ended;
    expect(stdout).toMatch(/\/-assets\n$/);
    expect((await user.start(orreryScript, 'envtest', '--', stdout.trim()).ended).stdout).toBe(stdout);
  });

  it('do not replace real programs', async () => {
    plane.write('etcd', 'real');
    await expect(user.orrery('envtest', '.')).rejects.toThrow('etcd is another binary');
  });

  it('end on SIGTERM and leave no folder of their own', async () => {
    for (const server of plane.servers) expect(await server.stop()).toMatchObject({ exitCode: 0 });
    expect(readdirSync(user.home).join()).not.toContain('orrery-tmp');
  });
});
