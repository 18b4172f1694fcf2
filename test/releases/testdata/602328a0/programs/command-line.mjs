import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { Session, until } from './session.mts';

const user = new Session();
const cluster = await user.json('up --detach --ephemeral --port 0 --containers simulated');
const orrery = (line) => user.orrery(line, '--data', cluster.data);
user.kubeconfig = cluster.kubeconfig;
after(() => orrery('down').finally(() => user.close()));

test('up describes the cluster', () => {
  assert.equal(new URL(cluster.server).port, String(cluster.port));
  assert.equal(cluster.owner, process.pid);
});

// Binding a port to see whether it is free would collide with other clusters on this host.
test('with --port 0 the cluster listens only on ports that the kernel chose', {
  skip: process.platform !== 'linux',
}, () => {
  const descriptors = readdirSync(`/proc/${cluster.pid}/fd`).map((fd) => {
    try {
      return readlinkSync(`/proc/${cluster.pid}/fd/${fd}`);
    } catch {
      return 'closed meanwhile';
    }
  });
  const ports = ['/proc/net/tcp', '/proc/net/tcp6']
    .filter(existsSync)
    .flatMap((table) => readFileSync(table, 'utf8').split('\n'))
    .map((line) => line.trim().split(/\s+/))
    .filter((columns) => columns[3] === '0A' && descriptors.includes(`socket:[${columns[9]}]`))
    .map((columns) => Number.parseInt(columns[1].split(':')[1], 16));
  const lowest = Number.parseInt(readFileSync('/proc/sys/net/ipv4/ip_local_port_range', 'utf8'), 10);
  assert.ok(ports.includes(cluster.port));
  assert.deepEqual(
    ports.filter((port) => port < lowest && port !== cluster.port),
    [],
  );
});

test('a PVC without a class binds to a PV without one', async () => {
  const [size, accessModes] = [{ storage: '5Mi' }, ['ReadWriteMany']];
  const claims = '/api/v1/namespaces/default/persistentvolumeclaims';
  await user.send('POST', '/api/v1/persistentvolumes', {
    metadata: { name: 'hold' },
    spec: { capacity: size, accessModes, hostPath: { path: '/hold' } },
  });
  await user.send('POST', claims, {
    metadata: { name: 'cargo' },
    spec: { resources: { requests: size }, accessModes },
  });
  await until(async () => (await user.get(`${claims}/cargo`)).spec.volumeName === 'hold');
});

test('events, logs and metrics are read', async () => {
  assert.match(await orrery('events registry.core.nodes'), /#\d+ ADDED +nodes node-1/);
  assert.equal(JSON.parse(await orrery('logs scheduler --tail 1 --json')).unit, 'scheduler-1');
  assert.match(await user.get('/metrics'), /^apiserver_request_total/m);
});

test('envtest writes its binaries', async () => {
  const assets = (await user.orrery('envtest assets --nodes 0 --controllers', '')).trim();
  for (const binary of ['etcd', 'kube-apiserver']) assert.ok(existsSync(join(assets, binary)), binary);
});

test('scripts get JSON and exit codes', async () => {
  assert.match((await user.json('version')).version, /^\d+\.\d+\.\d+$/);
  await assert.rejects(user.orrery('up --nodes many'), { code: 2 });
  await assert.rejects(user.orrery('status'), { code: 1 });
});
