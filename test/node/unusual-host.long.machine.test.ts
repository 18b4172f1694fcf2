/** @needs setfattr */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, jest } from '@jest/globals';
import { buildImage, busyboxFiles } from '@orrery/container-runtime';
import { defaultAcl } from '../../apps/orrery/src/data-directory/default-acl.fixture.ts';
import { repetitions } from '../../tools/test/variations.ts';
import { checkHostPortIsClosed } from '../support/closed-host-port.ts';
import { kubectlPath } from '../support/kubectl-versions.ts';
import { succeeded } from '../support/orrery-command.ts';
import { closeInput, retried, TestMachine, unanswered } from '../support/test-machine.ts';
import { webPod, webService } from '../support/web.fixture.ts';

jest.setTimeout(420_000);

/** One node on a machine with a strict umask, a default ACL, signs of SELinux, a closed firewall, unfiltered bridges and a current `mount`. */
const machine = new TestMachine();
/** Each layer is unpacked by a process of its own. */
const layerCount = repetitions(3, 100);
const bridgeFilter = '/proc/sys/net/bridge/bridge-nf-call-iptables';
/** A container with an SELinux label would not start, because the kernel rejects the label. */
const pretendSelinux = `mkdir ~/fs; mount -t tmpfs tmpfs ~/fs; mkdir ~/fs/{selinux,cgroup}; echo 1 > ~/fs/selinux/enforce
mount --rbind /sys/fs/cgroup ~/fs/cgroup; mount --move ~/fs /sys/fs`;

async function loadImage(): Promise<void> {
  const layer = (index: number) => ({ [`/layers/${index}`]: { content: '' }, '/top': { content: String(index) } });
  const files = {
    '/data': { folderMode: 0o1777 },
    '/data/seed': { content: 'from the image', mode: 0o604 },
    '/mounted/hidden': { content: '' },
    '/link': { symlinkTo: '/layers' },
  };
  const archive = buildImage({
    reference: 'layered:1',
    baseLayers: [await busyboxFiles(), ...Array.from({ length: layerCount - 2 }, (_, index) => layer(index + 2))],
    files: { ...layer(layerCount), ...files },
    volumes: ['/data/', 'absent', '/mounted', '/link'],
    isCompressed: false,
  });
  writeFileSync(`${machine.data}.tar`, archive);
  succeeded(await machine.orrery('image', 'load', `${machine.data}.tar`));
}

beforeAll(async () => {
  await machine.start();
  await machine.shell(`${closeInput}; [ -e ${bridgeFilter} ] || modprobe br_netfilter; echo 0 > ${bridgeFilter}`);
  await machine.shell(`${pretendSelinux}; setfattr -n system.posix_acl_default -v ${defaultAcl} ~`);
  const up = 'umask 077; PATH=$1:$PATH; shift; "$@" up --containers runc';
  await machine.shell(up, join(import.meta.dirname, 'testdata/fd-based-mount'), ...machine.orreryCommand);
  await loadImage();
  const configMap = { name: 'kube-root-ca.crt', items: [{ key: 'ca.crt', path: 'nested/ca.crt' }] };
  await machine.apply(
    webPod('web', 'node-1'),
    webService('web', 'web', 80),
    webPod(
      'layered',
      'node-1',
      { volumes: [{ name: 'config', configMap }] },
      {
        image: 'layered:1',
        command: ['sh', '-c', 'echo six > /data/index.html; exec httpd -f -p [::1]:8080 -h /data'],
        readinessProbe: undefined,
        securityContext: { runAsUser: 1000, runAsGroup: 1000, readOnlyRootFilesystem: true, seLinuxOptions: {} },
        volumeMounts: [{ name: 'config', mountPath: '/mounted' }],
      },
    ),
  );
  const wait = [kubectlPath(), 'wait', '--for=condition=Ready', 'pods', '--all', '--timeout=5m'];
  succeeded(await machine.run(wait, '', 330_000));
});
afterAll(() => machine.remove());

const inPod = (script: string) => machine.inPod('layered', script);

it(`runs an image of ${layerCount} layers`, async () => {
  expect(await inPod('echo $(cat /top) $(ls /layers | wc -l)')).toBe(`${layerCount} ${layerCount - 1}`);
});

it("keeps the machine's umask and ACL out of containers", async () => {
  const modes = 'stat -Lc %a / /mounted/nested /etc/hostname /etc/resolv.conf /etc/hosts';
  expect(await inPod(`echo $(umask; ${modes})`)).toBe('0022 755 755 644 644 644');
});

describe("an image's VOLUME", () => {
  it("has the image's content and modes, and is writable on a read-only root", async () => {
    expect(await inPod('echo $(cat /data/seed) $(stat -c %a /data /data/seed)')).toBe('from the image 1777 604');
    expect(await inPod('touch /data/new; touch /tmp/new 2>&1 || true')).toContain('Read-only file system');
  });

  it('is made where the image has no such folder, and follows links inside the image', async () => {
    expect(await inPod("awk '/ .(absent|layers) / { print $2, substr($4, 1, 2) }' /proc/mounts")).toBe(
      '/absent rw\n/layers rw',
    );
  });

  it("gives way to the pod's mount at the same path", async () => {
    expect(await inPod('ls /mounted')).toBe('nested');
  });
});

it('forwards a port to a server that listens on ::1 only', async () => {
  const forward = `"$1" port-forward layered 7000:8080 >&2 & trap "kill $!" EXIT; ${retried('curl -fs 127.0.0.1:7000')}`;
  expect(await machine.shell(forward, kubectlPath())).toBe('six');
});

it('listens on no outside address', async () => {
  const listeners = await machine.shell(`ss -Hlntu | awk '{ sub(/:[0-9]+$/, "", $5); print $5 }' | sort -u`);
  expect(listeners.split('\n')).toEqual(['10.244.0.1', '127.0.0.1']);
});

it("lets pods reach the cluster's ports of the host, and leaves the others to its firewall", async () => {
  await inPod('for port in 6443 10250 10256 10257 10259; do nc -w 5 10.244.0.1 $port -e true; done');
  await checkHostPortIsClosed(machine, 'web', '10.244.0.1');
});

it('lets no pod reach another by its link-local address', async () => {
  const digits = await machine.inPod('layered', "awk '/^fe80/ { print $1 }' /proc/net/if_inet6");
  const address = `[${digits.replace(/(....)(?=.)/g, '$1:')}%eth0]:7001`;
  await inPod(`httpd -p 7001 -h /data; ${retried(`wget -qO /dev/null 'http://${address}/'`)}`);
  await machine.inPod('web', `${unanswered(`'http://${address}/'`)} || exit 1`);
});

it('lets pods reach cluster DNS through an INPUT policy of DROP, and filters only its own bridge', async () => {
  expect(await inPod(retried('timeout 5 wget -qO- http://web'))).toBe('web');
  expect(await machine.shell(`cat ${bridgeFilter}`)).toBe('0');
});
