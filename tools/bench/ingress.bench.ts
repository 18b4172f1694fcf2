import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { EndpointSlice, Ingress, Node, Service } from '@orrery/api';
import { HttpApiClient } from '@orrery/client';
import { SystemTimers } from '@orrery/runtime';
import { runProgram, Server } from './cluster/child-process.ts';
import { freePorts } from './cluster/free-ports.ts';
import { OrreryCluster } from './cluster/orrery-cluster.ts';
import { describeLoad, load } from './http/api-load.ts';
import type { LoopResult } from './http/closed-loop.ts';
import { requestBytes } from './http/http-connection.ts';
import { profiledRun } from './profile/profiled-run.ts';
import type { Bench, Benchmark, Figure } from './report/figure.ts';

const name = 'requests through an Ingress';
const request = requestBytes('GET', '/');
const loop = {
  clients: 64,
  warmUpMs: 2_000,
  durationMs: 4_000,
  requestsMax: 1_000_000,
  next: () => request,
  status: 200,
};
/** The proxies alternate: one short run measures the host's noise and V8's warm-up. */
const rounds = 4;
const key = { namespace: 'default', name: 'web' };

export const ingress: Benchmark = {
  name: 'ingress',
  about: `${name}, beside HAProxy with one thread before the same backend`,
  async run(bench: Bench): Promise<Figure[]> {
    const hasHaproxy = await runProgram('haproxy', ['-v']).then(Boolean, () => false);
    if (!hasHaproxy || process.getuid?.() !== 0)
      return [{ name, value: undefined, unit: 'requests/s', note: "needs root and Debian's haproxy" }];
    await using cluster = await OrreryCluster.up(join(bench.folder, 'ingress'), ['--containers', 'runc']);
    const [backendPort = 0, port = 0] = await freePorts(2);
    const { backend, host } = await publish(cluster, backendPort);
    await using _backend = haproxy(
      join(bench.folder, 'backend'),
      backend,
      `http-request return content-type text/plain string ${'x'.repeat(1000)}`,
    );
    await using _peer = haproxy(
      join(bench.folder, 'peer'),
      `127.0.0.1:${port}`,
      `option forwardfor\nserver web ${backend}`,
    );
    for (const address of [host, `127.0.0.1:${port}`])
      await runProgram('curl', [
        '-fsS',
        '--noproxy',
        '*',
        '--max-time',
        '2',
        '--retry',
        '4',
        '--retry-all-errors',
        address,
      ]);
    const ourRuns: LoopResult[] = [];
    const theirRuns: LoopResult[] = [];
    for (let round = 0; round < rounds; round++) {
      ourRuns.push(await profiledRun(name, cluster, bench, () => load({ host, port: 80 }, loop)));
      theirRuns.push(await load({ port }, loop));
    }
    const [ours, theirs] = [fastest(ourRuns), fastest(theirRuns)];
    return [
      { name, value: ours.perSecond, unit: 'requests/s', note: `${loop.clients} clients, 1 kB; ${describeLoad(ours)}` },
      {
        name: `${name}: share of HAProxy's`,
        value: ours.perSecond / theirs.perSecond,
        unit: '×',
        note: describeLoad(theirs),
      },
    ];
  },
};

function fastest(runs: readonly LoopResult[]): LoopResult {
  return runs.reduce((best, run) => (run.perSecond > best.perSecond ? run : best));
}

function haproxy(file: string, address: string, rules: string): Server {
  writeFileSync(file, `global\nnbthread 1\nmaxconn 400\nlisten web\nmode http\nbind ${address}\n${rules}\n`);
  return new Server('haproxy', ['-db', '-f', file]).silence();
}

/** Makes an Ingress for a port of the node, and answers the addresses of both. */
async function publish({ access }: OrreryCluster, port: number): Promise<{ backend: string; host: string }> {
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
    await api.create(Ingress, {
      metadata: key,
      spec: { defaultBackend: { service: { name: key.name, port: { number: port } } } },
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
