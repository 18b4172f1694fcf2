/** @needs unshare, nsenter, ip, mount, hostname, pgrep */
import { spawnSync } from 'node:child_process';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { Pod } from '@orrery/api/objects';
import { importedAnnotation } from '@orrery/api/simulation';
import { findProgram } from '@orrery/runtime';
import type { TestCluster } from '@orrery/testing';
import { eventually } from '../support/eventually.ts';
import { startLocalCluster } from './local-cluster.ts';
import { inPeer, readyIp, startPeer } from './network-peer.ts';

let cluster: TestCluster;
let serverIp: string;
let simulatedIp: string;

const inClient = (js: string) => inPeer(cluster, 'client', js);
const until = (js: string, expected: unknown) =>
  eventually(js, async () => {
    expect(await inClient(js)).toEqual(expected);
    return true;
  });
const service = (name: string, app: string, spec: object = {}) => {
  const ports = [
    { name: 'http', port: 80, targetPort: 'web' },
    { name: 'echo', port: 70, targetPort: 7 },
  ];
  return { apiVersion: 'v1', kind: 'Service', metadata: { name }, spec: { selector: { app }, ports, ...spec } };
};
const farService = (app: string) => [
  {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'ServiceCIDR',
    metadata: { name: 'more' },
    spec: { cidrs: ['192.0.2.0/24'] },
  },
  service('far', app, { clusterIP: '192.0.2.9' }),
];

async function during(fault: Parameters<TestCluster['chaos']['inject']>[0], check: () => Promise<void>): Promise<void> {
  const injected = await cluster.chaos.inject({ ...fault, duration: '5m' });
  await check().finally(() => injected.end());
}

function agentPids(): number[] {
  const { stdout } = spawnSync('pgrep', ['-P', `${process.pid}`, 'orrery-socket'], { encoding: 'utf8' });
  return stdout.match(/\d+/g)?.map(Number) ?? [];
}

beforeAll(async () => {
  cluster = await startLocalCluster({ runMode: 'namespaces', nodes: 3 });
  await cluster.simulate({ match: { image: 'db' }, http: [{ port: 8080, path: '/role', body: 'primary' }] });
  const containers = [{ name: 'main', image: 'db', ports: [{ name: 'web', containerPort: 8080 }] }];
  await cluster.apply([
    { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'db', labels: { app: 'db' } }, spec: { containers } },
    service('web', 'server'),
    service('peers', 'server', { clusterIP: 'None' }),
    service('db', 'db'),
    service('empty', 'nothing'),
  ]);
  [serverIp, simulatedIp] = await Promise.all([
    startPeer(cluster, 'server', { hostname: 'server', subdomain: 'peers' }),
    readyIp(cluster, 'db'),
    startPeer(cluster, 'client', { dnsConfig: { searches: ['peers.default.svc.cluster.local'] } }),
  ]);
  await until(`Promise.all([tcp('web', 80), tcp('db', 80), tcp('peers.default.svc.cluster.local.', 80)])`, [
    'open',
    'open',
    'open',
  ]);
});

afterAll(async () => {
  await cluster.close();
  expect(agentPids()).toEqual([]);
});

describe('a local pod in namespaces', () => {
  it('reaches another on the same port by IP, Service, hostname and its own search domain', async () => {
    for (const host of [serverIp, 'web', 'web.default.svc', 'server.peers', 'server'])
      expect([host, await inClient(`get('http://${host}')`)]).toEqual([host, 'server']);
    expect(await inClient(`get('http://127.0.0.1')`)).toBe('client');
  });

  it('resolves SRV and PTR records', async () => {
    const name = 'server.peers.default.svc.cluster.local';
    expect(await inClient(`dns.promises.resolveSrv('_echo._tcp.peers.default.svc.cluster.local')`)).toMatchObject([
      { name, port: 7 },
    ]);
    expect(await inClient(`dns.promises.reverse('${serverIp}')`)).toEqual([name]);
  });

  it('loses neither a greeting nor the data after a half close through a Service', async () => {
    const js = `require('stream/consumers').buffer(net.connect(70, 'web').end(Buffer.alloc(8e6))).then((all) => all.length)`;
    expect(await inClient(js)).toBe(8e6 + 'hello'.length);
  });

  it.each([
    ['a Service without endpoints', `'empty', 80`],
    ['a port that the Service lacks', `'web', 443`],
    ['an unassigned pod IP', `'10.244.200.9', 80`],
  ])('is refused by %s', async (_, address) => {
    expect(await inClient(`tcp(${address})`)).toBe('ECONNREFUSED');
  });

  it('gets the scripted response of a simulated pod, unless that is cut off', async () => {
    const both = `Promise.all([get('http://db/role'), get('http://${simulatedIp}:8080/role')])`;
    expect(await inClient(both)).toEqual(['primary', 'primary']);
    await during({ kind: 'cut', pod: 'db' }, () => until(`tcp('${simulatedIp}', 8080)`, 'ECONNREFUSED'));
    await until(both, ['primary', 'primary']);
  });

  it('reaches a Service in an added ServiceCIDR, by the route to outside hosts', async () => {
    await cluster.apply(farService('server'));
    await until(`get('http://far.default.svc.cluster.local.')`, 'server');
  });

  it('is reached at its pod IP with hostNetwork', async () => {
    const ip = await startPeer(cluster, 'on-host', { hostNetwork: true });
    expect(await inClient(`get('http://${ip}')`)).toBe('on-host');
  });

  it('keeps its network when the socket agents are killed', async () => {
    expect(agentPids().map((pid) => process.kill(pid, 'SIGKILL'))).not.toEqual([]);
    expect(await inClient(`get('http://web')`)).toBe('server');
  });

  it('is partitioned from a local peer, also through a Service [needs iptables]', async () => {
    await during({ kind: 'cut', pod: 'client', peer: 'app=server', direction: 'out' }, async () => {
      for (const host of [serverIp, 'web']) expect(await inClient(`get('http://${host}', 500)`)).toBe('TimeoutError');
      expect(await inPeer(cluster, 'server', `get('http://web')`)).toBe('server');
    });
    expect(await inClient(`get('http://web')`)).toBe('server');
    await expect(cluster.chaos.inject({ kind: 'cut', pod: 'server', peer: 'app=db', direction: 'in' })).rejects.toThrow(
      'is a simulated pod',
    );
  });

  it('fails only its lookups during dns-error [needs iptables]', async () => {
    await during({ kind: 'dns-error', pod: 'client' }, async () => {
      expect(await inClient(`get('http://web')`)).toBe('EAI_AGAIN');
      expect(await inClient(`get('http://${serverIp}')`)).toBe('server');
    });
  });

  it('verifies the API server by IP and by name, and sees new Services after its restart', async () => {
    const both = `Promise.all([process.env.KUBERNETES_SERVICE_HOST, 'kubernetes.default.svc'].map(api))`;
    expect(await inClient(both)).toEqual([200, 200]);
    await cluster.stop('apiserver-1');
    await cluster.start('apiserver-1');
    await cluster.apply([service('later', 'server')]);
    await until(`get('http://later.default.svc.cluster.local.')`, 'server');
    expect(await inClient(both)).toEqual([200, 200]);
  });

  it('gets its IP back from a restore', async () => {
    const snapshot = await cluster.snapshot();
    await cluster.api.delete(Pod, { namespace: 'default', name: 'server' });
    await until(`tcp('web', 80)`, 'ECONNREFUSED');
    await cluster.waitFor(Pod, { namespace: 'default', name: 'server' }, (pod) => pod === undefined);
    await cluster.restore(snapshot);
    await until(`Promise.all([get('http://web'), get('http://${serverIp}', 5000)])`, ['server', 'server']);
  });

  it('dials an etcd cluster that a StatefulSet has formed on three nodes [needs etcd] [long]', async () => {
    const members = ['etcd-0', 'etcd-1', 'etcd-2'];
    const url = (member: string, port: number) => `http://${member}.etcd.default.svc.cluster.local.:${port}`;
    const labels = { app: 'etcd' };
    const container = {
      name: 'etcd',
      image: 'etcd',
      env: [{ name: 'NAME', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } }],
      volumeMounts: [{ name: 'data', mountPath: '/data' }],
      args: [
        '--name=$(NAME)',
        '--data-dir=/data/etcd',
        '--listen-peer-urls=http://0.0.0.0:2380',
        '--listen-client-urls=http://0.0.0.0:2379',
        `--advertise-client-urls=${url('$(NAME)', 2379)}`,
        `--initial-advertise-peer-urls=${url('$(NAME)', 2380)}`,
        `--initial-cluster=${members.map((member) => `${member}=${url(member, 2380)}`)}`,
      ],
      readinessProbe: { httpGet: { port: 2379, path: '/health' }, periodSeconds: 1 },
    };
    const apart = [{ topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: labels } }];
    const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: apart } };
    const template = {
      metadata: { labels },
      spec: { affinity, containers: [container], volumes: [{ name: 'data', emptyDir: {} }] },
    };
    const spec = {
      replicas: 3,
      serviceName: 'etcd',
      podManagementPolicy: 'Parallel',
      selector: { matchLabels: labels },
      template,
    };
    await cluster.mapImage('etcd', [findProgram('etcd') ?? 'etcd']);
    await cluster.apply([
      service('etcd', 'etcd', { clusterIP: 'None', publishNotReadyAddresses: true, ports: [{ port: 2379 }] }),
      { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: 'etcd' }, spec },
    ]);
    await Promise.all(members.map((member) => readyIp(cluster, member)));
    const call = (member: string, verb: string, body: object) =>
      `fetch('${url(member, 2379)}/v3/kv/${verb}', { method: 'POST', body: '${JSON.stringify(body)}' }).then((got) => got.json())`;
    const entry = { key: btoa('planet'), value: btoa('mars') };
    await until(call('etcd-0', 'put', entry), { header: expect.anything() });
    for (const member of members)
      await until(`${call(member, 'range', { key: entry.key })}.then(({ kvs }) => kvs[0].value)`, entry.value);
  });
});

describe('a local pod in an imported cluster', () => {
  it('has no route to outside hosts', async () => {
    const imported = await startLocalCluster({ runMode: 'namespaces' });
    try {
      const metadata = { name: 'original', annotations: { [importedAnnotation]: '2026-01-01T00:00:00Z' } };
      // That route accepts every connection to port 80. The address is a Service's, so this test never dials out.
      await imported.apply([{ apiVersion: 'v1', kind: 'Node', metadata }, ...farService('nothing')]);
      await startPeer(imported, 'client');
      expect(await inPeer(imported, 'client', `tcp('far', 80)`)).toBe('ECONNREFUSED');
    } finally {
      await imported.close();
    }
  });
});
