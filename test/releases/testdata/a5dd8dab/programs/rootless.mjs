/** @needs root, runc, ip, iptables, busybox, kubectl, slirp4netns, newuidmap, setpriv */
import assert from 'node:assert/strict';
import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { Session } from './session.mts';

const user = new Session();
after(() => user.close());

/** The one-time setup, in mounts and a network of its own. */
const asNobody = `ip link set lo up; echo nobody:200000:65536 > ids; echo nameserver 127.0.0.1 > resolver
mount --bind ids /etc/subuid; mount --bind ids /etc/subgid; mount --bind resolver /etc/resolv.conf
mount -t tmpfs tmpfs /dev/net; mknod -m 666 /dev/net/tun c 10 200; chown nobody .
exec setpriv --reuid=65534 --regid=65534 --clear-groups env -u TMPDIR bash -ec "$@"`;

const script = `node=$0 command=$1; orrery() { "$node" "$command" "$@" >&2; }
again() { for _ in $(seq 200); do "$@" && return; sleep 0.3; done; false; }
inside() { kubectl --kubeconfig state/orrery/$1/kubeconfig exec hold -- busybox sh -c "$2"; }
trap 'orrery down twin --remove || true; orrery down ship --remove' EXIT
mkdir charts; echo fjord > charts/index.html
orrery up ship --owner $$ --bus memory --containers runc --control-api on --without dashboard --publish 8080:8000 --node-mount "$PWD/charts:/srv/charts:ro"
orrery image build hull:1 --name ship
again kubectl --kubeconfig state/orrery/ship/kubeconfig create -f pod.json >&2
again busybox wget -qO- http://127.0.0.1:8080/
inside ship 'echo salt > /hold/cargo'
orrery snapshot save laden --volumes --name ship
again inside ship 'echo water > /hold/cargo'
orrery snapshot restore laden --name ship
again inside ship 'busybox cat /hold/cargo'
orrery fork twin --volumes --snapshot laden --name ship
again inside twin 'busybox cat /hold/cargo'`;

test('a user without root publishes a port, and restores and forks the data of a volume', async () => {
  const volumes = [{ name: 'hold', emptyDir: {} }, { name: 'charts', hostPath: { path: '/srv/charts' } }];
  const container = {
    name: 'main',
    image: 'hull:1',
    imagePullPolicy: 'Never',
    command: ['busybox', 'httpd', '-f', '-p', '80', '-h', '/charts'],
    ports: [{ containerPort: 80, hostPort: 8000 }],
    volumeMounts: volumes.map(({ name }) => ({ name, mountPath: `/${name}` })),
  };
  const spec = { terminationGracePeriodSeconds: 0, volumes, containers: [container] };
  writeFileSync(join(user.directory, 'pod.json'), JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 'hold' }, spec }));
  chmodSync('.', 0o755);
  const output = await user.run('unshare', ['--net', '--mount', 'sh', '-ec', asNobody, 'sh', script, process.execPath, user.command]);
  assert.equal(output, 'fjord\nsalt\nsalt\n');
});
