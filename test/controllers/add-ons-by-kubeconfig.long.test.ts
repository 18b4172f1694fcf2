import { type ChildProcess, spawn } from 'node:child_process';
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { afterAll, afterEach, beforeEach, expect, it } from '@jest/globals';
import {
  APIService,
  EndpointSlice,
  Ingress,
  Node,
  type ObjectKey,
  PersistentVolume,
  PersistentVolumeClaim,
  Service,
  StorageClass,
} from '@orrery/api';
import { CertificateAuthority, type KeyPair } from '@orrery/certificates';
import { kubeconfig, services } from '@orrery/cluster';
import { startCluster, type TestCluster } from '@orrery/testing';
import { balanced, ingress, keyFor } from '../support/ingress.fixture.ts';
import { repository, run } from '../support/orrery-command.ts';

type AddOn = 'dns' | 'ingress-controller' | 'cloud-controller-manager' | 'metrics-server' | 'volume-provisioner';

const host = '127.0.0.1';
/** An EndpointSlice cannot hold a loopback address. Nothing connects to the advertised one. */
const addresses = ['--advertise-address=192.0.2.1', `--bind-address=${host}`];
const folder = mkdtempSync(join(tmpdir(), 'orrery-add-ons-'));
const program = (name: string) => join(repository, `apps/orrery/dist/programs/${name}.js`);
const running: { child: ChildProcess; exit: Promise<unknown[]> }[] = [];
let cluster: TestCluster;

function file(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

function certificateOf(name: AddOn): Promise<KeyPair> {
  return CertificateAuthority.load(cluster.certificates.authority).issue({ commonName: services[name].user ?? '' });
}

/** As a process without a bus, and with the RBAC permissions of the service's own user only. */
async function start(name: AddOn, ...flags: string[]): Promise<void> {
  const server = `https://${host}:${cluster.apiPort}`;
  const certificateAuthority = cluster.certificates.authority.certificate;
  const access = kubeconfig({
    cluster: 'any',
    server,
    certificateAuthority,
    user: name,
    ...(await certificateOf(name)),
  });
  const args = [program(name), '--kubeconfig', file(name, access), '--set', 'logLevel=error', ...flags];
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'ignore', 'inherit', 'ipc'] });
  const exit = once(child, 'exit');
  running.push({ child, exit });
  const [first] = await Promise.race([once(child, 'message'), exit]);
  expect(first).toBe('ready');
}

async function publishedPort(key: ObjectKey): Promise<number | undefined> {
  const slice = await cluster.waitFor(EndpointSlice, key, (found) => found?.ports?.[0] !== undefined);
  expect(slice?.endpoints?.[0]?.addresses).toEqual(['192.0.2.1']);
  return slice?.ports?.[0]?.port;
}

beforeEach(async () => {
  cluster = await startCluster({
    services: ['storage', 'apiserver', 'container-runtime', 'kubelet'],
    time: 'real',
    https: true,
  });
});
afterEach(async () => {
  const stopped = running.splice(0);
  for (const { child } of stopped) child.kill();
  for (const { exit } of stopped) expect(await exit).toEqual([0, null]);
});
afterEach(() => cluster.close());
afterAll(() => rmSync(folder, { recursive: true }));

it('dns resolves the name of a Service', async () => {
  const spec = { clusterIP: '10.96.0.80', ports: [{ port: 80 }] };
  await cluster.api.create(Service, { metadata: keyFor('web'), spec });
  await start('dns', ...addresses, '--cluster-dns=10.96.0.10', '--cluster-domain=Example.Test.', '--resolv-conf=');
  const resolver = new Resolver();
  resolver.setServers([`${host}:${await publishedPort(keyFor('kube-dns', 'kube-system'))}`]);
  expect(await resolver.resolve4('web.default.svc.example.test')).toEqual(['10.96.0.80']);
});

it('cloud-controller-manager assigns an address to a LoadBalancer Service', async () => {
  await start('cloud-controller-manager', '--load-balancer-cidr=198.51.100.0/24');
  await cluster.api.create(Service, balanced('shop'));
  const shop = await cluster.waitFor(Service, keyFor('shop'), (found) => !!found?.status.loadBalancer?.ingress);
  expect(shop?.status.loadBalancer?.ingress?.[0]?.ip).toBe('198.51.100.1');
});

it('ingress-controller routes requests by the host of an Ingress', async () => {
  await start('ingress-controller', ...addresses);
  await cluster.api.create(Ingress, ingress('blog', { ingressClassName: 'orrery' }));
  const port = await publishedPort(keyFor('orrery-ingress', 'kube-system'));
  const statusOf = async (name: string) => {
    const [response] = await once(http.get({ host, port, headers: { host: name }, agent: false }), 'response');
    return response.resume().statusCode;
  };
  // The backend has no endpoints, so 503 means that the route was found.
  expect([await statusOf('blog.test'), await statusOf('other.test')]).toEqual([503, 404]);
});

it('metrics-server registers its API and reports the usage of a node', async () => {
  const { authority, frontProxyAuthority, frontProxy } = cluster.certificates;
  const key = keyFor('orrery-metrics', 'kube-system');
  // Without port 443 the API server does not connect to the advertised address; the test sends its request instead.
  await cluster.api.create(Service, { metadata: key, spec: { clusterIP: 'None', ports: [{ port: 1 }] } });
  await cluster.waitFor(Node, keyFor('node-1', ''), (node) => !!node?.status.daemonEndpoints?.kubeletEndpoint?.Port);
  const own = await certificateOf('metrics-server');
  await start(
    'metrics-server',
    ...addresses,
    `--kubelet-client-certificate=${file('metrics.crt', own.certificate)}`,
    `--kubelet-client-key=${file('metrics.key', own.key)}`,
    `--kubelet-certificate-authority=${file('ca.crt', authority.certificate)}`,
    `--requestheader-client-ca-file=${file('front-proxy-ca.crt', frontProxyAuthority.certificate)}`,
  );
  await cluster.waitFor(APIService, keyFor('v1beta1.metrics.k8s.io', ''), (found) => found !== undefined);
  const tls = { cert: frontProxy.certificate, key: frontProxy.key, rejectUnauthorized: false, agent: false };
  const path = '/apis/metrics.k8s.io/v1beta1/nodes/node-1';
  const [response] = await once(https.get({ host, port: await publishedPort(key), path, ...tls }), 'response');
  expect(await json(response)).toMatchObject({
    kind: 'NodeMetrics',
    usage: { cpu: expect.stringMatching(/^\d/), memory: expect.stringMatching(/^\d/) },
  });
});

it('volume-provisioner installs its StorageClass and provisions a volume for a PVC', async () => {
  const flags = ['--node-name=node-1', `--kubelet-root-dir=${folder}`, '--set', 'settings.simulated=true'];
  await start('volume-provisioner', ...flags);
  await cluster.waitFor(StorageClass, keyFor('orrery-local', ''), (found) => found !== undefined);
  // As the scheduler and the volume binder leave it.
  const annotations = {
    'volume.kubernetes.io/selected-node': 'node-1',
    'volume.kubernetes.io/storage-provisioner': 'local.orrery.dev',
  };
  await cluster.api.create(PersistentVolumeClaim, {
    metadata: { ...keyFor('data'), annotations },
    spec: {
      storageClassName: 'orrery-local',
      accessModes: ['ReadWriteOnce'],
      resources: { requests: { storage: '16Mi' } },
    },
  });
  const [volume] = await cluster.waitForAll(PersistentVolume, (all) => all.length === 1);
  expect(volume?.spec).toMatchObject({ claimRef: { name: 'data' }, capacity: { storage: '16Mi' } });
  expect(readdirSync(join(folder, 'plugins/local.orrery.dev/state/volumes'))).toHaveLength(1);
});

it.each([
  ['dns', '--advertise-address=nowhere', '--advertise-address is an IPv4 address, not "nowhere"'],
  ['ingress-controller', `--bind-address=${host}`, '--advertise-address is missing'],
  ['cloud-controller-manager', '--leader-elect', "Unknown option '--leader-elect'"],
])('%s rejects %s', async (name, flag, text) => {
  const outcome = await run(process.execPath, [
    program(name),
    '--kubeconfig',
    file('admin', cluster.kubeconfig ?? ''),
    flag,
  ]);
  expect(outcome).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(text) });
});
