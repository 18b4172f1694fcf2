/** @needs dockerd, docker, socat, tini, ipvsadm, nft */
import { copyFileSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { UserProject } from '../../tools/pack/user-project.ts';
import { askControlPlane } from '../node/rootless/control-plane-port.ts';
import { repository } from '../support/orrery-command.ts';
import { DockerEngine, driverImage } from './docker-engine.ts';
import { importWebImage, webImage, webPod } from './web-server.ts';

jest.setTimeout(400_000);

const engine = new DockerEngine();
const { user } = engine;
const onControlPlane = webPod.replace('"spec":{', '"spec":{"nodeName":"e2e-control-plane",');
const leftOver = () => user.shell('docker ps --all --quiet; docker volume ls --quiet');

beforeAll(async () => {
  await engine.start('busybox');
  await Promise.all([engine.loadDriverImage(), importWebImage(engine)]);
});
afterAll(() => engine.remove());

describe('kind with the Docker driver [ordered] [long]', () => {
  const kind = (...args: string[]) => user.shell('orrery-kind/kind "$@" --name=e2e 2>&1', ...args);
  const action = (step: string) =>
    user.shell(
      `export RUNNER_TEMP=~ GITHUB_PATH=~/path INPUT_CLUSTER_NAME=e2e INPUT_CONFIG=kind.json INPUT_ORRERY=orrery INPUT_SETUP=true INPUT_DRIVER=docker
      busybox env "INPUT_DRIVER-IMAGE=$2" node "$1" 2>&1`,
      join(repository, 'tools/kind-action', step),
      driverImage,
    );

  it('is advised by doctor and up to a user who cannot run real containers', async () => {
    expect(await user.shell('orrery doctor')).toContain('orrery up --driver docker');
    expect((await user.run(['orrery', 'up', '--containers=runc'])).stderr).toContain('orrery up --driver docker');
  });

  it("creates a cluster with kind's names, labels and storage class, through the action", async () => {
    const nodes = [{ extraPortMappings: [{ containerPort: 80, hostPort: 8080 }] }, { role: 'worker' }];
    const config = { kind: 'Cluster', apiVersion: 'kind.x-k8s.io/v1alpha4', nodes };
    writeFileSync(join(user.folder, 'kind.json'), JSON.stringify(config));
    expect(await action('main.ts')).toContain('real containers, in Docker');
    expect(await user.shell('orrery-kind/kind get clusters 2>&1')).toBe('e2e');
    expect(await user.shell('kubectl --context=kind-e2e get node/e2e-control-plane storageclass/standard')).toMatch(
      /Ready +control-plane.*rancher.io\/local-path/s,
    );
    expect(await user.shell('kubectl get pods -n kube-system -l k8s-app=kube-dns -o name')).not.toBe('');
  });

  it("loads an image of the engine, and maps a port of the user's host to its pod", async () => {
    expect(await kind('load', 'docker-image', webImage)).toBe(`loaded ${webImage}`);
    await user.shell(
      'kubectl create -f - <<< "$1"; kubectl wait --for=condition=Ready --timeout=120s pod/web',
      onControlPlane,
    );
    expect(await user.shell('busybox wget -qO- http://127.0.0.1:8080/note')).toBe('first');
  });

  it("serves the API on port 6443 of the control-plane node's name and address, with a valid certificate", async () => {
    expect(await user.shell(askControlPlane)).toBe('okok'.repeat(2));
  });

  it('exports the logs of services and pods', async () => {
    await kind('export', 'logs', 'logs');
    const pods = join(user.folder, 'logs/e2e-control-plane/pods');
    const web = readdirSync(pods).find((name) => name.startsWith('default_web_')) ?? '';
    expect(readFileSync(join(pods, web, 'web/0.log'), 'utf8')).toContain('serving');
    expect(readFileSync(join(user.folder, 'logs/orrery/container/orrery.log'), 'utf8')).toContain('kubelet');
  });

  it('still exports logs when its container has stopped, and resumes under the same context', async () => {
    await user.shell('docker kill $(docker ps --quiet)');
    expect(await kind('export', 'logs', 'stopped')).toContain('cluster "e2e" is not running');
    await user.shell('orrery up kind-e2e');
    expect(await user.shell('kubectl --context=kind-e2e get pod/web -o name')).toBe('pod/web');
  });

  it("leaves no container, volume or context after the action's post step", async () => {
    await action('post.ts');
    expect(await leftOver()).toBe('');
    expect(await user.shell('orrery list; kubectl config get-contexts -o name')).toMatch(/^no clusters[^\n]*$/);
  });
});

it("OrreryContainer runs a pod on the user's own testcontainers, with the clock, snapshots and faults", async () => {
  await new UserProject(user.folder).installOrrery();
  symlinkSync(join(repository, 'node_modules/testcontainers'), join(user.folder, 'node_modules/testcontainers'));
  copyFileSync(join(import.meta.dirname, 'orrery-container.fixture.mjs'), join(user.folder, 'main.mjs'));
  // The engine has no image of the reaper.
  const seen = await user.shell('TESTCONTAINERS_RYUK_DISABLED=true node main.mjs "$@"', driverImage, webImage, webPod);
  expect(JSON.parse(seen)).toEqual({
    isUsersOwn: true,
    badFlag: expect.stringMatching(/the container printed:\n.*--nodse/),
    nodes: 'node/only\n',
    byAlias: 'ok',
    missingImage: expect.stringContaining('absent:1 is neither a file nor an image of the engine'),
    afterReset: 'first\n',
    advancedMs: 30_000,
    duringFault: expect.stringContaining('failed to create configmap'),
    fault: { strikes: 1 },
    afterFault: 'configmap/two created\n',
    problems: [],
  });
  expect(await leftOver()).toBe('');
});
