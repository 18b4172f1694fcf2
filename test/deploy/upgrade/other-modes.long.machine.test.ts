/** @needs go, mkfs.ext4, losetup, perl, dockerd, docker, setpriv, socat, tini, curl, slirp4netns, newuidmap */
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, it, jest } from '@jest/globals';
import { DockerEngine, driverImage } from '../../docker/docker-engine.ts';
import { typed } from '../../docker/web-pod.ts';
import { HostNetwork } from '../../hosts/harness/host-network.ts';
import { claim, RootlessMachine } from '../../node/rootless/rootless-machine.ts';
import { lastRelease } from '../../releases/releases.ts';
import { repository, run, succeeded } from '../../support/orrery-command.ts';
import { retried } from '../../support/test-machine.ts';
import { buildRelease } from './released-version.ts';

jest.setTimeout(900_000);

const folder = mkdtempSync(join(tmpdir(), 'orrery-released-'));
const commandOf = (checkout: string) => join(checkout, 'apps/orrery/bin/orrery.js');
let released: string;
/** Defines the commands `old` and `new` for a script. */
let both: string;
let place: { remove(): Promise<void> };

beforeAll(async () => {
  chmodSync(folder, 0o755);
  released = await buildRelease(lastRelease, folder);
  both = `old() { '${process.execPath}' '${commandOf(released)}' "$@"; }; new() { '${process.execPath}' '${commandOf(repository)}' "$@"; }\n`;
});
afterEach(() => place.remove());
afterAll(() => rmSync(folder, { recursive: true }));

it('upgrades a running rootless cluster with its volume, after which the last release rejects its directory', async () => {
  const machine = new RootlessMachine();
  place = machine;
  await machine.start();
  const type = (script: string, ...args: string[]) => typed(machine, both + script, ...args);
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
  const pod = machine.pod(
    'keeper',
    'sleep 9999',
    { volumes },
    { volumeMounts: [{ name: 'data', mountPath: '/data' }] },
  );
  const note = () => type(retried('on dev exec keeper -- cat /data/note 2> /dev/null'));
  await type(
    `old up dev --containers runc --control-api on; on dev apply -f - <<< "$1"
    on dev wait --for=condition=Ready --timeout=2m pod/keeper; on dev exec keeper -- sh -c 'echo kept > /data/note'`,
    JSON.stringify({ apiVersion: 'v1', kind: 'List', items: [claim('data'), pod] }),
  );

  await type('new status dev --check; new upgrade dev; new status dev --check');

  expect(await note()).toBe('kept');
  expect(await machine.asRoot('ps -eww -o args | grep "[r]un --data $HOME"')).toContain(repository);
  await expect(type('old down dev')).rejects.toThrow('use the later release');
  await type('new down dev; new up dev; new snapshot save still-on --name dev');
  expect(await note()).toBe('kept');
  await type('new down dev --remove');
});

it('upgrades two running servers and a worker in turn, and keeps their pods', async () => {
  const network = new HostNetwork(3);
  place = network;
  await network.start(commandOf(released));
  const [first, second, worker] = [network.host(1), network.host(2), network.host(3)];
  await first.shell('orrery up --node-ip "$1"', first.address);
  await second.shell(await first.shell('orrery token create --control-plane'));
  await worker.shell(`${await first.shell('orrery token create')} --processes`);
  const type = (script: string) => first.shell(`${both}export KUBECONFIG=.orrery/kubeconfig; ${script}`);
  const pinned = ({ nodeName }: typeof first) =>
    `kubectl run on-${nodeName} --image orrery.local/hello:1 --overrides '{"spec":{"nodeName":"${nodeName}"}}'`;
  await type(`${network.hosts.map(pinned).join('; ')}; kubectl wait --for=condition=Ready --timeout=2m pods --all`);
  const containers = () => type("kubectl get pods -o 'jsonpath={..containerID}'");
  const before = await containers();

  for (const host of network.hosts) {
    await host.shell(`${both}new upgrade`);
    // The whole check fails while the servers run two releases.
    await type(retried(`new status --check ${host === worker ? '' : '--all=false'} > /dev/null`));
    await type(`kubectl create configmap after-${host.nodeName}; kubectl exec on-${host.nodeName} -- true`);
    expect(await host.shell('ps -eww -o args')).not.toContain(released);
  }

  expect([before.split(' ').length, await containers()]).toEqual([3, before]);
  await worker.shell(`${both}new down; new join ${first.address}:6443 --same-config`);
  expect(await worker.shell('ps -eww -o args')).toContain('kubelet.js');
  await type(`new host remove ${second.nodeName}; kubectl get configmap after-${worker.nodeName}`);
});

it("takes over a running cluster in Docker, and resumes it on today's image", async () => {
  const engine = new DockerEngine();
  place = engine;
  await engine.start('date', 'sleep');
  await engine.loadDriverImage();
  const print = `import('${released}/test/docker/driver-image.ts').then(async (image) => console.log(JSON.stringify(await image.importArguments())))`;
  const image = JSON.parse(succeeded(await run(process.execPath, ['-e', print], { timeoutMs: 600_000 })));
  await engine.host.shell('docker import "$@" released:1', ...image);
  const type = (script: string) => typed(engine.user, both + script);
  await type(`old up dev --driver docker --driver-image released:1 --control-api on; on dev create configmap kept`);

  expect(await type('new list')).toMatch(/^dev +running/m);
  await type(`new status dev --check; new snapshot save before --name dev; new fork copy --name dev
    on copy get configmap kept; new down copy --remove
    new down dev; new up dev --driver-image ${driverImage}`);

  expect(await type('on dev get configmap kept -o name')).toBe('configmap/kept');
  expect(await type('new status dev --check > /dev/null; new snapshot list --name dev')).toContain('before');
  expect(await type('new down dev --remove > /dev/null; docker ps --all --quiet; docker volume ls --quiet')).toBe('');
});
