/** @needs root, runc, ip, iptables, busybox, kubectl, slirp4netns, newuidmap, setpriv */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { chmodSync } from 'node:fs';
import { test } from 'node:test';
import { Session, until } from './session.mts';

/** The one-time setup, in mounts and a network of its own. */
const asNobody = `ip link set lo up; echo nobody:200000:65536 > ids; echo nameserver 127.0.0.1 > resolver
mount --bind ids /etc/subuid; mount --bind ids /etc/subgid; mount --bind resolver /etc/resolv.conf
mount -t tmpfs tmpfs /dev/net; mknod -m 666 /dev/net/tun c 10 200; chown nobody .
exec setpriv --reuid=65534 --regid=65534 --clear-groups env -u TMPDIR -u NODE_TEST_CONTEXT "$@"`;

const metadata = { name: 'hold', labels: { app: 'hold' } };
const container = {
  name: 'main',
  image: 'hull:1',
  imagePullPolicy: 'Never',
  command: ['busybox', 'httpd', '-f', '-p', '80', '-h', '/hold'],
  volumeMounts: [{ name: 'hold', mountPath: '/hold' }],
};
const volumes = [{ name: 'hold', hostPath: { path: '/srv/hold', type: 'DirectoryOrCreate' } }];
const items = [
  { apiVersion: 'v1', kind: 'Pod', metadata, spec: { terminationGracePeriodSeconds: 0, volumes, containers: [container] } },
  { apiVersion: 'v1', kind: 'Service', metadata, spec: { selector: metadata.labels, ports: [{ port: 80 }] } },
];

async function seedAndReuse(command) {
  const { startRealCluster, workerCluster } = await import('orrery/testing');
  const flags = ['--bus', 'memory', '--without', 'dashboard'];
  const orrery = (line, { name }) => execFileSync(process.execPath, [command, ...line.split(' '), '--name', name]).toString();
  const kubectl = ({ kubeconfig }, args, input) => execFileSync('kubectl', ['--kubeconfig', kubeconfig, ...args], { input });
  const load = (cluster, cargo) => until(async () => kubectl(cluster, ['exec', 'hold', '--', 'busybox', 'sh', '-c', `echo ${cargo} > /hold/cargo`]));
  async function report(cluster) {
    const url = `http://${await cluster.address('hold')}/cargo`;
    await until(async () => (await fetch(url)).ok);
    process.stdout.write(await (await fetch(url)).text());
  }

  const seeded = await startRealCluster({ flags });
  orrery('image build hull:1', seeded);
  assert.match(orrery('image list', seeded), /hull:1/);
  kubectl(seeded, ['apply', '-f', '-'], JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  await load(seeded, 'salt');
  await seeded.save('laden');
  await seeded.export('laden.orrery');
  await seeded.close();

  const copy = await startRealCluster({ fromFile: 'laden.orrery', flags });
  await report(copy);
  copy.share();
  const worker = await workerCluster();
  await load(worker, 'water');
  await report(worker);
  await report(await workerCluster());
  await copy.close();
}

if (process.argv[2] === 'as-user') await seedAndReuse(process.argv[3]);
else
  test('a seeded cluster starts from its file, and each worker gets the saved volume back', async (context) => {
    const user = new Session();
    context.after(() => user.close());
    chmodSync('.', 0o755);
    const self = [process.execPath, import.meta.filename, 'as-user', user.command];
    assert.equal(await user.run('unshare', ['--net', '--mount', 'sh', '-ec', asNobody, 'sh', ...self]), 'salt\nwater\nsalt\n');
  });
