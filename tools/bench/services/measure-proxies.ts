import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { runProgram, Server } from '../cluster/child-process.ts';
import type { OrreryCluster } from '../cluster/orrery-cluster.ts';
import { closedLoop } from '../http/closed-loop.ts';
import type { Figure } from '../report/figure.ts';
import { median } from '../report/statistics.ts';
import { clusterIpOf, type NumberedServices, nodeIp, targetPorts } from './numbered-services.ts';

const ours = [process.execPath, join(import.meta.dirname, '../../../apps/orrery/dist/programs/kube-proxy.js')];
/** Without its pause between two writes, and without changes to the machine. */
const upstream = ['kube-proxy', '--iptables-min-sync-period=1ms', '--conntrack-max-per-core=0', '--oom-score-adj=0'];
const patienceMs = 60_000;
const rounds = 3;
const loop = { warmUpMs: 300, durationMs: 1500, requestsMax: 200_000 };

export async function measureRequests(cluster: OrreryCluster, { count }: NumberedServices): Promise<Figure[]> {
  serveEndpoints();
  const direct = await requestRates('no service', nodeIp, targetPorts[0]);
  const proxied = await eachProxy(cluster, ['iptables', 'nftables', 'userspace'], async (name) => {
    await untilAnswer(count, targetPorts[0]);
    // Attempts before the rules are tracked without NAT, and would catch a connection from the same port.
    await runProgram('conntrack', ['-F']);
    return requestRates(name, clusterIpOf(count), 80);
  });
  return [...direct, ...proxied];
}

/** Each time runs from the request to the API until a connection arrives at the right endpoint. */
export function measureRules(cluster: OrreryCluster, services: NumberedServices): Promise<Figure[]> {
  serveEndpoints();
  const size = services.count;
  return eachProxy(cluster, ['iptables', 'nftables'], async (name) => {
    const times = {
      start: [await untilAnswer(size, targetPorts[0])],
      'new service': [] as number[],
      'changed endpoint': [] as number[],
    };
    // Both proxies tidy up after their first write.
    await sleep(1000);
    for (let round = 0; round < rounds; round++) {
      const number = services.count + 1;
      times['new service'].push(await untilAnswer(number, targetPorts[0], services.grow(1)));
      times['changed endpoint'].push(await untilAnswer(number, targetPorts[1], services.move(number, targetPorts[1])));
    }
    return Object.entries(times).map(([what, samples]) => ({
      name: `${size} services, ${what}: ${name}`,
      value: median(samples),
      unit: 'ms',
    }));
  });
}

async function eachProxy(
  cluster: OrreryCluster,
  modes: string[],
  measure: (name: string) => Promise<Figure[]>,
): Promise<Figure[]> {
  const hasUpstream = !spawnSync('kube-proxy', ['--version']).error;
  const flags = [
    `--kubeconfig=${join(cluster.folder, 'kubeconfig')}`,
    '--hostname-override=node-1',
    '--cluster-cidr=10.244.0.0/16',
  ];
  const figures: Figure[] = [];
  for (const mode of modes) {
    for (const command of hasUpstream && mode !== 'userspace' ? [ours, upstream] : [ours]) {
      const name = `${mode}, ${command === ours ? 'Orrery' : 'upstream'}`;
      // In a process namespace, whose end is also that of a program that is still writing rules.
      const proxy = new Server('unshare', [
        '--pid',
        '--kill-child',
        ...command,
        ...flags,
        `--proxy-mode=${mode}`,
      ]).silence();
      const ended = once(proxy.child, 'close');
      figures.push(
        ...(await measure(name).catch((error) => [{ name, value: undefined, unit: '', note: String(error) }])),
      );
      proxy.child.kill('SIGKILL');
      await ended;
      await runProgram('sh', ['-ec', 'nft flush ruleset; iptables -t nat -F; conntrack -F']);
    }
  }
  return figures;
}

/** Each endpoint answers every request with its port. */
function serveEndpoints(): void {
  for (const port of targetPorts) {
    const answer = (socket: Socket) =>
      socket.on('data', () => socket.write(String(port))).on('error', () => socket.destroy());
    createServer({ noDelay: true }, answer).listen(port, nodeIp).unref();
  }
}

async function request(socket: Socket): Promise<number> {
  socket.write('?');
  return Number(String(await once(socket, 'data')));
}

/** Ends with a reset, so that the client's ports do not run out. */
async function requestOnce(host: string, port: number, timeout = 10_000): Promise<number> {
  const socket = connect({ host, port, timeout }).on('timeout', () => socket.destroy(new Error('no answer')));
  const answer = await request(socket);
  socket.resetAndDestroy();
  return answer;
}

async function untilAnswer(service: number, port: number, change?: Promise<void>): Promise<number> {
  const begun = performance.now();
  await change;
  while ((await requestOnce(clusterIpOf(service), 80, 5).catch(() => 0)) !== port) {
    if (performance.now() - begun > patienceMs) throw new Error(`no rules after ${patienceMs / 1000} s`);
    await sleep(2 + (performance.now() - begun) / 50);
  }
  return performance.now() - begun;
}

async function requestRates(name: string, host: string, port: number): Promise<Figure[]> {
  const sockets = Array.from({ length: 16 }, () => connect({ host, port, noDelay: true }));
  const kept = await closedLoop(
    sockets.map((socket) => async () => void (await request(socket))),
    loop,
  );
  for (const socket of sockets) socket.destroy();
  const fresh = await closedLoop(
    sockets.map(() => async () => void (await requestOnce(host, port))),
    { ...loop, requestsMax: 5000 },
  );
  return [
    { name: `requests on open connections: ${name}`, value: kept.perSecond, unit: '/s' },
    { name: `requests on new connections: ${name}`, value: fresh.perSecond, unit: '/s' },
  ];
}
