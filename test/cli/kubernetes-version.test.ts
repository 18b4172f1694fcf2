/** @needs linux, kubectl */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from '@jest/globals';
import { orreryScript, User } from '../support/command-user.ts';
import { EnvtestControlPlane } from './envtest-control-plane.ts';

const user = new User();
afterAll(() => user.leave());

const orrery = (line: string) => user.orrery(...line.split(' '));
const attempt = (line: string) => user.start(orreryScript, ...line.split(' ')).ended;
const rejected = (text: string) => ({ exitCode: 2, stderr: expect.stringContaining(text) });

async function kubectl(cluster: string, line: string): Promise<string> {
  const { kubeconfig } = JSON.parse(await orrery('list --json')).find(({ name }: { name: string }) => name === cluster);
  return user.run('kubectl', `--kubeconfig=${kubeconfig}`, ...line.split(' '));
}
const minorOf = async (cluster: string) => JSON.parse(await kubectl(cluster, 'get --raw /version')).minor;

describe('a data directory [ordered]', () => {
  const identities = () => kubectl('old', 'get deployments,replicasets,pods -o jsonpath={..metadata.uid}');
  let before: string;

  it('starts in the chosen version, and names the gates that it cannot honour', async () => {
    const line = 'up old --bus memory --kubernetes-version v1.33.x --feature-gates KMSv1=true';
    const { stdout, stderr } = await attempt(line);
    expect(stdout).toContain('(Kubernetes 1.33, ');
    expect(stderr).toContain('feature gate KMSv1=true is ignored');
    await kubectl('old', 'create deployment web --image=web');
    await kubectl('old', 'rollout status deployment/web');
    before = await identities();
    expect(await minorOf('old')).toBe('33');
    expect(await orrery('at now --name old -- kubectl get --raw /version')).toContain('v1.33.0');
  });

  it('is upgraded only by orrery upgrade, also while stopped, and remembers its version', async () => {
    await orrery('down old');
    expect(await attempt('up old --kubernetes-version 1.34')).toMatchObject(
      rejected('is Kubernetes 1.33; orrery upgrade --kubernetes-version 1.34 upgrades it'),
    );
    expect(await orrery('upgrade old --kubernetes-version 1.34')).toContain('from Kubernetes 1.33 to 1.34');
    await orrery('up old --bus memory --runtime-config networking.k8s.io/v1beta1=true');
    expect(await minorOf('old')).toBe('34');
  });

  it('keeps its objects through an upgrade while it runs', async () => {
    expect(await attempt('upgrade old --kubernetes-version 1.38')).toMatchObject({
      exitCode: 0,
      stderr: expect.stringContaining('networking.k8s.io/v1beta1=true no longer applies'),
    });
    await orrery('settle --name old');
    expect([await minorOf('old'), await identities()]).toEqual(['38', before]);
    expect(await kubectl('old', 'get nodes')).toContain('v1.38.0-orrery');
  });

  it('passes its version on to forks and backups [long]', async () => {
    await orrery('fork copy --name old');
    expect(await minorOf('copy')).toBe('38');
    await orrery('down copy --remove');
    await orrery('backup saved --name old');
    await orrery('restore saved --name restored');
    expect(await attempt('up restored --kubernetes-version 1.36')).toMatchObject(rejected('is Kubernetes 1.38'));
  });

  it('is imported with the kinds of its version [long]', async () => {
    writeFileSync(join(user.home, 'dump.json'), await kubectl('old', 'get nodes,clustertrustbundles -o json'));
    await orrery('import imported dump.json --kubernetes-version 1.38');
    expect(await minorOf('imported')).toBe('38');
    await orrery('down imported --remove');
  });

  it('is never downgraded', async () => {
    expect(await attempt('upgrade old --kubernetes-version 1.37')).toMatchObject(
      rejected('cannot be downgraded to 1.37'),
    );
    expect(await minorOf('old')).toBe('38');
    await orrery('down old');
  });

  it('that names no version is 1.38, also without its keys [long]', async () => {
    const { data } = JSON.parse(await orrery('up plain --bus memory --json'));
    await orrery('down plain');
    rmSync(join(data, 'certificates.json'));
    expect(await attempt('up plain --kubernetes-version 1.35')).toMatchObject(
      rejected('is Kubernetes 1.38 and cannot'),
    );
  });
});

it.each(['up', 'envtest', 'upgrade', 'check .'])(
  'orrery %s lists the known versions [1 of commands]',
  async (command) => {
    expect(await attempt(`${command} --kubernetes-version 1.31`)).toMatchObject(
      rejected('the known ones are 1.33, 1.34'),
    );
  },
);

it("envtest serves the chosen version, with the suite's feature gates [long]", async () => {
  await orrery('envtest bin --preset bare --kubernetes-version 1.34.x');
  const plane = new EnvtestControlPlane(user, 'bin');
  await plane.start('--feature-gates=HostnameOverride=true');
  expect(await plane.kubectl('get --raw /version')).toContain('v1.34.0');
  const spec = { hostnameOverride: 'db', containers: [{ name: 'web', image: 'web' }] };
  plane.write('pod.json', JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'web' }, spec }));
  expect(await plane.kubectl('create -f pod.json -o jsonpath={.spec.hostnameOverride}')).toBe('db');
});
