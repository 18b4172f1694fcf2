import { join } from 'node:path';
import { expect, it } from '@jest/globals';
import { claim, claimed, fromSnapshot, ofSize, podWith, snapshot } from '../../node/volumes/volume-objects.ts';
import { repository } from '../../support/orrery-command.ts';
import type { ThreeHosts } from './three-hosts.ts';

const snapshotKinds = join(repository, 'k8s-manifests/volume-snapshots/kinds.yaml');
const snapshotClass = join(repository, 'k8s-manifests/volume-snapshots/snapshot-class.yaml');

export function workerCases({ first, second, worker }: ThreeHosts): void {
  const waitFor = (condition: string, ...what: string[]) =>
    second.kubectl('wait', `--for=${condition}`, ...what, '--timeout=60s');
  const onWorker = () => ({ nodeSelector: { 'kubernetes.io/hostname': worker.nodeName } });

  it('a worker provisions, snapshots, restores, expands and deletes volumes [long]', async () => {
    await second.kubectl('create', '--validate=false', '-f', snapshotKinds);
    await waitFor('condition=Established', '-f', snapshotKinds);
    await second.kubectl('create', '--validate=false', '-f', snapshotClass);
    await second.apply(claim('original'), podWith('original', claimed('original'), onWorker()));
    await waitFor('condition=Ready', 'pod/original');
    await second.inPod('original', 'echo kept > /data/file');
    await second.apply(snapshot('saved', 'original'));
    await waitFor('jsonpath={.status.readyToUse}=true', 'volumesnapshot/saved');
    await second.apply(
      claim('restored', fromSnapshot('saved')),
      podWith('restored', claimed('restored'), onWorker()),
      claim('original', ofSize('32Mi')),
    );
    await waitFor('condition=Ready', 'pod/restored');
    expect(await second.inPod('restored', 'cat /data/file')).toBe('kept');
    await waitFor('jsonpath={.status.capacity.storage}=32Mi', 'pvc/original');

    const volumes = await second.kubectl('get', 'pvc', 'original', 'restored', '-o=jsonpath={..volumeName}');
    await second.kubectl('delete', 'pods,pvc', 'original', 'restored');
    await second.kubectl('delete', 'volumesnapshot/saved');
    for (const volume of volumes.split(' ')) await waitFor('delete', `pv/${volume}`);
    await second.kubectl('delete', '-f', snapshotKinds);
  });

  it('a worker moves its watches away from each server that goes silent [long]', async () => {
    for (const silent of [first, second]) {
      const rule = `INPUT -p tcp -s ${silent.address} --sport 6443 -j DROP`;
      const name = `without-${silent.name}`;
      await worker.shell(`iptables -I ${rule}`);
      try {
        await second.apply(podWith(name, { emptyDir: {} }, onWorker()));
        await waitFor('condition=Ready', `pod/${name}`);
      } finally {
        await worker.shell(`iptables -D ${rule}`);
      }
      await second.kubectl('delete', 'pod', name);
    }
  });

  it("a worker's certificate cannot use a server's host API", async () => {
    const script = `key() { sed -n "s/.*client-$1-data: //p" "$KUBECONFIG" | base64 -d; }
      { key certificate; echo; key key; } > /run/client.pem; trap 'rm /run/client.pem' EXIT
      curl -sk --cert /run/client.pem -X POST https://${first.address}:6451/protocol-version`;
    expect(await second.shell(script)).toMatch(/^\d+$/);
    expect(await worker.shell(script)).toContain('needs a client certificate of system:masters');
  });
}
