import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { repository, succeeded } from '../../support/orrery-command.ts';
import { retried, TestMachine } from '../../support/test-machine.ts';
import { claim, claimed, fromSnapshot, localClass, ofSize, podWith, snapshot } from './volume-objects.ts';

jest.setTimeout(300_000);

const machine = new TestMachine();
const manifests = `${repository}/k8s-manifests`;
const waitFor = (condition: string, ...objects: string[]) =>
  machine.kubectl('wait', `--for=${condition}`, ...objects, '--timeout=120s');
const ready = (...pods: string[]) => waitFor('condition=Ready', 'pod', ...pods);
const diaryRuns = () => machine.kubectl('rollout', 'status', 'statefulset/diary', '--timeout=120s');
const sized = { storageClassName: 'sized' };
const asDevice = { volumeMounts: [], volumeDevices: [{ name: 'data', devicePath: '/dev/data' }] };
const loops = () => machine.shell('losetup -a | grep -F "$HOME" || true');

beforeAll(async () => {
  await machine.start();
  await machine.up();
  await machine.kubectl(
    'create',
    '--validate=false',
    '-f',
    `${manifests}/examples/volumes.yaml`,
    '-f',
    `${manifests}/volume-snapshots/kinds.yaml`,
  );
  await machine.apply(localClass('sized', { parameters: { enforceSize: 'true' } }));
  await diaryRuns();
  await machine.kubectl('create', '--validate=false', '-f', `${manifests}/volume-snapshots/snapshot-class.yaml`);
});
afterAll(() => machine.remove());

describe('volumes of real containers [ordered]', () => {
  it("belong to the pod's group", async () => {
    expect(await machine.inPod('diary-0', 'stat -c "%a %u:%g" /data /data/starts')).toBe('2777 0:2000\n644 1000:2000');
  });

  it('are as large as their claim where the class says so, and grow with it [long]', async () => {
    const pod = podWith('sized', claimed('sized'));
    const fill = 'dd if=/dev/zero of=/data/fill bs=1M count=20 2>&1 || true; rm /data/fill';
    await machine.apply(claim('sized', sized), pod);
    await ready('sized');
    expect(await machine.inPod('sized', fill)).toContain('No space left on device');
    await machine.apply(claim('sized', { ...sized, ...ofSize('48Mi') }));
    await machine.kubectl('delete', 'pod', 'sized');
    await machine.apply(pod);
    await ready('sized');
    expect(await machine.inPod('sized', fill)).toContain('20+0 records out');
    await waitFor('jsonpath={.status.capacity.storage}=48Mi', 'pvc/sized');
  });

  it.each([
    ['diary-0', 'data-diary-0'],
    ['sized', 'sized'],
  ])('of %s come back from a snapshot as they were [1 of sources]', async (pod, source) => {
    const copy = `${pod}-copy`;
    await machine.inPod(pod, 'echo before > /data/note');
    await machine.apply(snapshot(copy, source));
    await waitFor('jsonpath={.status.readyToUse}=true', 'volumesnapshot', copy);
    await machine.inPod(pod, 'echo after > /data/note');
    await machine.apply(claim(copy, { ...ofSize('100Mi'), ...fromSnapshot(copy) }), podWith(copy, claimed(copy)));
    await ready(copy);
    expect(await machine.inPod(copy, 'cat /data/note')).toBe('before');
  });

  it('may be devices, parts of volumes, images and files from the API', async () => {
    await machine.apply(
      claim('raw', { volumeMode: 'Block' }),
      podWith('raw', claimed('raw'), {}, asDevice),
      podWith(
        'part',
        claimed('data-diary-0'),
        {},
        { volumeMounts: [{ name: 'data', mountPath: '/data', subPath: 'a/b' }] },
      ),
      podWith('image', { image: { reference: 'orrery.local/hello:2' } }),
      podWith('config', { configMap: { name: 'kube-root-ca.crt' } }),
    );
    await ready('raw', 'part', 'image', 'config');
    expect(await machine.inPod('raw', 'echo raw > /dev/data; wc -c < /dev/data')).toBe(String(16 * 1024 ** 2));
    expect(await machine.inPod('image', 'ls /data/bin/sh')).toBe('/data/bin/sh');
    expect(await machine.inPod('config', 'touch /data/a 2>&1 || true')).toContain('Read-only file system');
    await machine.inPod('part', 'echo part > /data/note');
    await machine.kubectl('delete', 'pod', 'part', 'image', 'config');
    expect(await machine.inPod('diary-0', 'cat /data/a/b/note')).toBe('part');
  });

  describe('after a restart with --processes [long]', () => {
    it('leave the machine with their cluster, and return with it', async () => {
      succeeded(await machine.orrery('down'));
      expect(await machine.shell('grep -F "$HOME/" /proc/mounts || true')).toBe('');
      expect(await loops()).toBe('');
      await machine.up('--processes');
      await machine.shell(retried('kubectl exec raw -- true && kubectl exec diary-0 -- true'));
      expect(await machine.inPod('diary-0', 'wc -l < /data/starts')).toBe('2');
      expect(await machine.inPod('raw', 'head -c 3 /dev/data')).toBe('raw');
    });

    it('leave nothing when their claims and snapshots are deleted, also after kubelet and driver were killed', async () => {
      for (const unit of ['kubelet-node-1', 'volume-provisioner-node-1']) succeeded(await machine.orrery('kill', unit));
      await machine.kubectl('delete', 'statefulset,pods,volumesnapshots,pvc', '--all');
      await machine.shell(
        retried('[ -z "$(find "$1/nodes/node-1/pods/plugins" -path "*/volumes/*" -o -name globalmount -o -type f)" ]'),
        machine.data,
      );
      expect(await loops()).toBe('');
    });
  });
});
