/** @needs kubectl, nats-server, slirp4netns, newuidmap, setpriv, mkfs.ext4 */
import { readdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterEach, expect, it, jest } from '@jest/globals';
import { buildImage, busyboxFiles } from '@orrery/container-runtime';
import { listenAt } from '@orrery/runtime';
import { eventually } from '../../support/eventually.ts';
import { succeeded } from '../../support/orrery-command.ts';
import { TestMachine } from '../../support/test-machine.ts';
import { claim, RootlessMachine } from './rootless-machine.ts';

jest.setTimeout(300_000);

let started: TestMachine;
afterEach(() => started.remove());

async function start<Machine extends TestMachine>(machine: Machine): Promise<Machine> {
  started = machine;
  await machine.start();
  return machine;
}

/** A pod `db` of a loaded image, whose claim has a note that the snapshot `first` includes. */
async function saveNote(machine: TestMachine, storageClassName?: string): Promise<void> {
  const archive = join(machine.folder, 'image.tar');
  writeFileSync(archive, buildImage({ reference: 'loaded:1', files: await busyboxFiles(), command: ['sleep', '600'] }));
  succeeded(await machine.orrery('image', 'load', archive));
  const spec = {
    containers: [{ name: 'main', image: 'loaded:1', volumeMounts: [{ name: 'data', mountPath: '/data' }] }],
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }],
  };
  const data = claim('data');
  await machine.apply(
    { ...data, spec: { ...data.spec, storageClassName } },
    { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'db' }, spec },
  );
  await machine.kubectl('wait', '--for=condition=Ready', '--timeout=90s', 'pod/db');
  await machine.inPod('db', 'echo saved > /data/note');
  succeeded(await machine.orrery('snapshot', 'save', 'first', '--volumes'));
  await machine.inPod('db', 'echo later > /data/note');
}

async function expectRestore(machine: TestMachine): Promise<void> {
  succeeded(await machine.orrery('snapshot', 'restore', 'first'));
  expect(await machine.inPod('db', 'cat /data/note')).toBe('saved');
}

it('a full disk fails a save and a restore, and loses neither the volume nor the snapshot [1 of hosts]', async () => {
  const machine = await start(new RootlessMachine());
  await machine.asRoot(
    'cd; truncate -s 400M disk; mkfs.ext4 -qm0 disk; mkdir "the data"; mount -o loop disk "the data"; rmdir "the data/lost+found"; chown nobody: "the data"',
  );
  writeFileSync(
    join(machine.folder, 'kubelet.json'),
    JSON.stringify({
      apiVersion: 'kubelet.config.k8s.io/v1beta1',
      kind: 'KubeletConfiguration',
      evictionHard: { 'memory.available': '1Mi' },
    }),
  );
  await machine.up('--bus=memory', '--control-api=on', '--kubelet-config=kubelet.json');
  await saveNote(machine);
  await machine.shell('fallocate -l $(($(df -m --output=avail "$1" | tail -1) - 40))M "$1/filler"', machine.data);

  for (const command of [
    ['save', 'first', '--volumes', '--force'],
    ['restore', 'first'],
  ])
    expect(await machine.orrery('snapshot', ...command)).toMatchObject({
      exitCode: 1,
      stderr: expect.stringContaining('the disk is too full'),
    });

  expect(await machine.inPod('db', 'cat /data/note')).toBe('later');
  expect(readdirSync(machine.hostPath(join(machine.data, 'nodes/.saved-volumes')))).toHaveLength(1);
  await machine.shell('rm "$1/filler"', machine.data);
  await expectRestore(machine);
});

it("with --processes, restores volumes and pulls through a proxy on the host's loopback [1 of hosts]", async () => {
  const machine = await start(new RootlessMachine());
  const proxy = createServer()
    .on('connect', ({ url }, socket) => socket.end(`HTTP/1.1 403 not to ${url}\r\n\r\n`))
    .unref();
  await listenAt(proxy, { bindAddress: '127.0.0.1', port: 0, networkNamespace: machine.networkNamespace });
  const variable = `HTTPS_PROXY=http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  succeeded(
    await machine.run([
      'env',
      variable,
      ...machine.orreryCommand,
      'up',
      '--containers=runc',
      '--processes',
      '--control-api=on',
    ]),
  );
  await machine.kubectl('run', 'remote', '--image=registry.test/app:1');
  await eventually('the proxy responds', async () =>
    (await machine.kubectl('get', 'events')).includes('403 not to registry.test:443'),
  );
  proxy.close();
  await saveNote(machine);
  await expectRestore(machine);
});

it('with root, restores a volume on a loop device while the clock is paused, and refuses a fork of it [1 of hosts]', async () => {
  const machine = await start(new TestMachine());
  await machine.up('--control-api=on');
  await machine.apply({
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name: 'sized' },
    provisioner: 'local.orrery.dev',
    parameters: { enforceSize: 'true' },
  });
  await saveNote(machine, 'sized');
  succeeded(await machine.orrery('time', 'pause'));
  await expectRestore(machine);
  expect((await machine.orrery('time', 'now')).stdout).toContain('(paused)');
  expect((await machine.orrery('fork', 'copy', '--volumes')).stderr).toContain('needs a rootless cluster');
});

it('a kubeconfig that is a mounted file gets the context', async () => {
  const machine = await start(new TestMachine());
  await machine.shell('cd; mkdir .kube; touch outer .kube/config; mount --bind outer .kube/config');
  succeeded(
    await machine.run([
      'env',
      '-u',
      'KUBECONFIG',
      ...machine.orreryCommand,
      'up',
      '--bus=memory',
      '--kubeconfig-merge',
    ]),
  );
  expect(await machine.shell('cd; grep -c current-context outer; ls .kube')).toBe('1\nconfig');
});
