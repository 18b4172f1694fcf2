import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { EndpointSlice, Ingress, Node, Secret, Service } from '@orrery/api';
import { CertificateAuthority, type KeyPair } from '@orrery/certificates';
import { HttpApiClient } from '@orrery/client';
import { SystemTimers } from '@orrery/runtime';
import { onPath } from '../setup/on-path.mjs';
import { freePorts } from './cluster/free-ports.ts';
import { OrreryCluster } from './cluster/orrery-cluster.ts';
import { processorSeconds } from './cluster/process-tree.ts';
import { load } from './http/api-load.ts';
import { type Endpoint, requestBytes } from './http/http-connection.ts';
import { profiledRun } from './profile/profiled-run.ts';
import { haproxy, peers } from './proxies/peers.ts';
import type { Bench, Benchmark, Figure } from './report/figure.ts';
import { median } from './report/statistics.ts';
import { until } from './upstream/upstream-control-plane.ts';

interface Proxy {
  readonly name: string;
  readonly processId: number;
  readonly host: string;
  readonly port: number;
  readonly tlsPort: number;
}

const name = 'requests through an Ingress';
const unit = 'requests for one CPU-second';
/** V8 needs so many requests to optimize a proxy. */
const warmUp = { durationMs: 30_000, requestsMax: 25_000 };
/** A host's speed drifts within seconds, so a pair is several short rounds. */
const round = { durationMs: 400, requestsMax: 1_000_000 };
const roundsPerPair = 4;
const loop = { clients: 64, warmUpMs: 0, status: 200 };
const key = { namespace: 'default', name: 'web' };
const loads = [
  { title: 'GET', request: requestBytes('GET', '/'), isTls: false },
  { title: 'GET with TLS', request: requestBytes('GET', '/'), isTls: true },
  { title: 'POST', request: requestBytes('POST', '/', 'x'.repeat(1000)), isTls: false },
];

export const ingress: Benchmark = {
  name: 'ingress',
  about: `${name}, beside HAProxy and Traefik with one thread before the same backend`,
  async run(bench: Bench): Promise<Figure[]> {
    if (!onPath('haproxy') || process.getuid?.() !== 0)
      return [{ name, value: undefined, unit, note: "needs root and Debian's haproxy" }];
    const { folder } = bench;
    await using running = new AsyncDisposableStack();
    const cluster = running.use(await OrreryCluster.up(join(folder, 'ingress'), ['--containers', 'runc']));
    const [backendPort = 0, ...ports] = await freePorts(5);
    const keyPair = await (await CertificateAuthority.create('bench')).issue({ commonName: 'web' });
    const { backend, host } = await publish(cluster, backendPort, keyPair);
    const response = `http-request return content-type text/plain string ${'x'.repeat(1000)}`;
    running.use(haproxy(join(folder, 'backend'), backend, `option http-buffer-request\n${response}`));
    const proxies: Proxy[] = [{ name: 'Orrery', processId: cluster.launcherProcessId, host, port: 80, tlsPort: 443 }];
    for (const [name, start] of Object.entries(peers).filter(([binary]) => onPath(binary))) {
      const [port = 0, tlsPort = 0] = ports.splice(0, 2);
      const { child } = running.use(start({ folder, backend, port, tlsPort, keyPair }));
      proxies.push({ name, processId: child.pid ?? 0, host: '127.0.0.1', port, tlsPort });
    }
    const figures: Figure[] = [];
    for (const one of loads)
      figures.push(
        ...(await profiledRun(one.title, cluster, bench, () => compare(proxies, one, bench.pairs * roundsPerPair))),
      );
    return figures;
  },
};

/** The proxies alternate, after a round that warms them up. The first is ours. */
async function compare(
  proxies: Proxy[],
  { title, request, isTls }: (typeof loads)[number],
  rounds: number,
): Promise<Figure[]> {
  const rateOf = async ({ processId, host, port, tlsPort }: Proxy, limits = round): Promise<number> => {
    const endpoint: Endpoint = isTls ? { host, port: tlsPort, isUnverifiedTls: true } : { host, port };
    const before = processorSeconds(processId);
    let count = 0;
    const next = () => {
      count++;
      return request;
    };
    await load(endpoint, { ...loop, ...limits, next });
    return count / (processorSeconds(processId) - before);
  };
  for (const proxy of proxies) await until(async () => (await rateOf(proxy, warmUp)) > 0, proxy.name);
  const rates = proxies.map((): number[] => []);
  for (let round = 0; round < rounds; round++)
    for (const [index, proxy] of proxies.entries()) rates[index]?.push(await rateOf(proxy));
  const [ours = [], ...theirs] = rates;
  const ratios = theirs.map((each, index) => ({
    name: `${name}, ${title}, against ${proxies[index + 1]?.name}`,
    value: median(each.map((rate, round) => (ours[round] ?? 0) / rate)),
    unit: '×',
    note: median(each).toFixed(0),
  }));
  return [{ name: `${name}, ${title}`, value: median(ours), unit, note: `${loop.clients} clients, 1 kB` }, ...ratios];
}

/** Makes an Ingress for a port of the node, and returns the addresses of both. */
async function publish({ access }: OrreryCluster, port: number, { certificate, key: privateKey }: KeyPair) {
  const api = new HttpApiClient(access, new SystemTimers());
  try {
    const address = (await api.list(Node)).items[0]?.status.addresses?.[0]?.address ?? '';
    const metadata = { ...key, labels: { 'kubernetes.io/service-name': key.name } };
    await api.create(Service, { metadata: key, spec: { ports: [{ port }] } });
    await api.create(EndpointSlice, {
      metadata,
      addressType: 'IPv4',
      endpoints: [{ addresses: [address] }],
      ports: [{ port }],
    });
    const stringData = { 'tls.crt': certificate, 'tls.key': privateKey };
    await api.create(Secret, { metadata: key, type: 'kubernetes.io/tls', stringData });
    await api.create(Ingress, {
      metadata: key,
      spec: {
        tls: [{ secretName: key.name }],
        defaultBackend: { service: { name: key.name, port: { number: port } } },
      },
    });
    for (let attempt = 0; attempt < 200; attempt++) {
      const host = (await api.get(Ingress, key))?.status.loadBalancer?.ingress?.[0]?.ip;
      if (host) return { backend: `${address}:${port}`, host };
      await sleep(100);
    }
    throw new Error('the Ingress has got no address');
  } finally {
    api.close();
  }
}
