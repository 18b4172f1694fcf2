import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import type { EndpointSlice, Service } from '@orrery/api/objects';
import { routedPorts } from '@orrery/api/routing';
import { ipFamilies } from '@orrery/packet-filter';
import {
  createLogger,
  inNetwork,
  type StreamedProcess,
  type StreamingProcesses,
  systemProcesses,
} from '@orrery/runtime';
import type { DataPlane } from '../data-plane/data-plane.ts';
import { proxyModes } from '../kube-proxy-config.ts';
import { NodePrograms } from '../node-programs/node-programs.ts';
import { dataPlane } from './data-planes.ts';
import { proxyModeObstacle } from './mode-obstacle.ts';
import { removeServiceRules } from './remove-rules.ts';

/** A process in a network of its own, which goes when its input ends. */
async function startHost(name: string) {
  const program = join(import.meta.dirname, 'testdata/test-host.mjs');
  const child = spawn('unshare', ['--net', process.execPath, program, name], { stdio: ['pipe', 'pipe', 'inherit'] });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  await lines.next();
  const prefix = inNetwork(`/proc/${child.pid}/ns/net`);
  const ask = async (
    ip: string,
    port = 80,
    options: { udpFrom?: number; patienceMs?: number } = {},
  ): Promise<string> => {
    child.stdin.write(`${JSON.stringify({ ip, port, patienceMs: 10_000, ...options })}\n`);
    return (await lines.next()).value ?? 'ended';
  };
  return {
    child,
    prefix,
    ask,
    shell: (script: string) => new NodePrograms(systemProcesses, prefix).output(['sh', '-ec', script]),
    /** The names that answer many connections. */
    async reaches(ip: string, port = 80): Promise<string> {
      const names = new Set<string>();
      for (let left = 32; left > 0 && !names.has('silence'); left--)
        names.add((await ask(ip, port)).replace(/ .*/, ''));
      return [...names].sort().join();
    },
  };
}

type TestHost = Awaited<ReturnType<typeof startHost>>;
let node: TestHost, a: TestHost, b: TestHost, outside: TestHost;

// Network 1 is a bridge with the pods a and b; network 2 leads outside.
beforeAll(async () => {
  [node, a, b, outside] = await Promise.all([startHost('node'), startHost('a'), startHost('b'), startHost('outside')]);
  const up = (device: string, net: number, host: number) => `ip address add 10.0.${net}.${host}/24 dev ${device}
    ip address add fd00:${net}::${host}/64 dev ${device} nodad; ip link set ${device} up`;
  const via = (net: number, host: number) =>
    `ip route add default via 10.0.${net}.${host}; ip route add default via fd00:${net}::${host}`;
  await node.shell(`cd /proc/sys/net; ip link set lo up
    echo 0 | tee ipv6/conf/default/accept_dad ipv4/icmp_ratelimit ipv6/icmp/ratelimit
    echo 1 | tee ipv4/ip_forward ipv6/conf/all/forwarding bridge/bridge-nf-call-ip*tables
    ip link add pods type bridge
    for pod in ${a.child.pid} ${b.child.pid}; do
      ip link add v$pod type veth peer eth0 netns $pod; ip link set v$pod master pods up; bridge link set dev v$pod hairpin on
    done
    ip link add out type veth peer eth0 netns ${outside.child.pid}
    ${up('pods', 1, 1)}; ${up('out', 2, 1)}; ${via(2, 2)}`);
  await a.shell(`${up('eth0', 1, 2)}; ${via(1, 1)}`);
  await b.shell(`${up('eth0', 1, 3)}; ${via(1, 1)}`);
  await outside.shell(`${up('eth0', 2, 2)}; ${via(2, 1)}`);
});

afterAll(() => {
  for (const host of [node, a, b, outside]) host?.child.stdin.end();
});

const ipvsObstacle = await proxyModeObstacle('ipvs', systemProcesses);
const modes = proxyModes.filter((mode) => mode !== 'ipvs' || !ipvsObstacle);

if (ipvsObstacle)
  it('says what the mode ipvs lacks', () => expect(ipvsObstacle).toMatch(/module ip_vs|package ipvsadm/));

describe.each(modes.flatMap((mode) => ipFamilies.map((family) => ({ mode, family }))))(
  '$mode over $family [1 of $mode]',
  ({ mode, family }) => {
    const ip = (net: number, host: number) => (family === 'IPv4' ? `10.0.${net}.${host}` : `fd00:${net}::${host}`);
    const range = (net: number) => `${ip(net, 0)}/${family === 'IPv4' ? 24 : 64}`;
    const [clusterIp, externalIp, balancerIp, nodeIp] = [ip(3, 1), ip(4, 1), ip(4, 2), ip(2, 1)];
    const podA = { addresses: [ip(1, 2)], nodeName: 'here' };
    const podB = { addresses: [ip(1, 3)], nodeName: 'elsewhere' };
    const seenAs = (client: string) => (mode === 'userspace' ? ip(1, 1) : client);
    const briefly = { patienceMs: 200 };
    let plane: DataPlane;
    let relay: StreamedProcess | undefined;
    let onLoss = () => {};
    let passOn = (input: string) => input;

    const processes: StreamingProcesses = {
      ...systemProcesses,
      run: (command, args, options) =>
        systemProcesses.run(command, args, options?.input ? { input: passOn(String(options.input)) } : {}),
      async stream(command, args) {
        relay = await systemProcesses.stream(command, args);
        return relay;
      },
    };

    async function restart(): Promise<void> {
      await plane?.stop?.();
      const programs = new NodePrograms(processes, node.prefix);
      plane = await dataPlane(mode, {
        clusterCidr: range(1),
        programs,
        logger: createLogger({ level: 'warn' }),
        onLoss: () => onLoss(),
      });
    }

    function serve(endpoints: object[], spec: object = {}, name = 'web', targetPort = 8080): Promise<void> {
      const ports = (numbers: object) =>
        ['TCP', 'UDP'].map((protocol) => ({ name: protocol.toLowerCase(), protocol, ...numbers }));
      const metadata = { namespace: '1st', name, labels: { 'kubernetes.io/service-name': name } };
      const service: unknown = {
        metadata,
        spec: {
          clusterIP: clusterIp,
          externalIPs: [externalIp],
          ports: ports({ port: 80, nodePort: 30_080 }),
          ...spec,
        },
        status: { loadBalancer: { ingress: [{ ip: balancerIp }] } },
      };
      const slice: unknown = { metadata, addressType: family, endpoints, ports: ports({ port: targetPort }) };
      plane.set(
        name,
        routedPorts(service as Service, [slice as EndpointSlice], family, { nodeName: 'here', zone: undefined }),
        nodeIp,
      );
      return plane.commit();
    }

    beforeAll(restart);
    afterAll(() => plane.stop?.());

    it('spreads connections from everywhere to every address, also back to the pod that asks', async () => {
      await serve([podA, podB]);
      for (const client of [a, node, outside]) {
        for (const address of [clusterIp, externalIp, balancerIp]) expect(await client.reaches(address)).toBe('a,b');
        expect(await client.reaches(nodeIp, 30_080)).toBe('a,b');
      }
    });

    it('masquerades all but pods', async () => {
      await serve([podA]);
      expect(await b.ask(clusterIp)).toBe(`a ${seenAs(ip(1, 3))}`);
      for (const address of [clusterIp, externalIp]) expect(await outside.ask(address)).toBe(`a ${ip(1, 1)}`);
    });

    it('refuses connections without endpoints, or with a port that cannot be', async () => {
      await serve([]);
      for (const client of [a, node]) expect(await client.ask(clusterIp)).toBe('ECONNREFUSED');
      await serve([podA], {}, 'web', 70_000);
      expect(await a.ask(clusterIp, 80, { udpFrom: 4001 })).toBe('ECONNREFUSED');
    });

    it('keeps traffic on the node where the policy is Local', async () => {
      const local = { externalTrafficPolicy: 'Local', internalTrafficPolicy: 'Local' };
      await serve([{ ...podA, conditions: { ready: false, serving: true, terminating: true } }, podB], local);
      expect(await b.reaches(clusterIp)).toBe('a');
      expect(await outside.ask(nodeIp, 30_080)).toBe(`a ${seenAs(ip(2, 2))}`);
      await serve([podB], local);
      expect(await outside.ask(nodeIp, 30_080, briefly)).toBe('silence');
      for (const client of [a, node]) expect(await client.reaches(balancerIp)).toBe('b');
    });

    it('lets only its source ranges reach a load balancer', async () => {
      await serve([podB], { loadBalancerSourceRanges: [range(2)] });
      expect(await outside.reaches(balancerIp)).toBe('b');
      expect(await a.ask(balancerIp, 80, briefly)).toBe('silence');
    });

    it('keeps a client with its endpoint while that is there', async () => {
      const affinity = { sessionAffinity: 'ClientIP' };
      await serve([podA], affinity);
      expect(await outside.reaches(clusterIp)).toBe('a');
      await serve([podB], affinity);
      expect(await outside.reaches(clusterIp)).toBe('b');
      // The kernel remembers clients while the proxy restarts.
      if (mode !== 'userspace') await restart();
      await serve([podA, podB], affinity);
      expect(await outside.reaches(clusterIp)).toBe('b');
    });

    it('moves a UDP flow when its endpoint goes', async () => {
      for (const [name, pod] of Object.entries({ a: podA, b: podB })) {
        await serve([pod]);
        for (const client of [a, node]) expect(await client.ask(clusterIp, 80, { udpFrom: 4000 })).toMatch(`${name} `);
        expect(await outside.ask(nodeIp, 30_080, { udpFrom: 4000 })).toMatch(`${name} `);
      }
    });

    it('hands an address that two services have to the one that stays', async () => {
      await serve([podA]);
      await serve([podB], { clusterIP: ip(3, 2) }, 'other');
      await serve([], { ports: [] });
      expect(await outside.reaches(externalIp)).toBe('b');
      await serve([], { ports: [] }, 'other');
    });

    it('leaves the old rules when the writer dies before the last lines', async () => {
      await serve([podA]);
      passOn = (input) => input.replace(/.+\n.+\n?$/, '');
      await expect(serve([podA], { clusterIP: ip(3, 9) })).rejects.toThrow('failed');
      passOn = (input) => input;
      expect(await b.reaches(clusterIp)).toBe('a');
      await plane.commit();
      expect(await b.reaches(ip(3, 9))).toBe('a');
    });

    it('rewrites nothing at a check that finds all in place', async () => {
      await serve([podA, podB], { sessionAffinity: 'ClientIP' });
      await a.ask(clusterIp);
      const rules = () => node.shell('nft --handle --stateless --terse list ruleset');
      const before = await rules();
      plane.doubt();
      await plane.commit();
      expect(await rules()).toBe(before);
    });

    const nft = family === 'IPv4' ? 'ip' : 'ip6';
    it.each(
      ['nftables', 'ipvs'].includes(mode)
        ? [
            'nft flush ruleset',
            `nft flush chain ${nft} kube-proxy services`,
            `nft flush map ${nft} kube-proxy cluster-ports`,
          ]
        : [`${nft}tables -t nat -F; ${nft}tables -t nat -X`],
    )('recovers from %s', async (damage) => {
      await serve([podA]);
      await node.shell(damage);
      plane.doubt();
      await plane.commit();
      expect(await b.reaches(clusterIp)).toBe('a');
    });

    if (mode === 'userspace')
      it('replaces a killed relay, which passes over an endpoint that refuses', async () => {
        await serve([podA, { addresses: [ip(3, 2)] }]);
        await serve([], { clusterIP: ip(3, 2), ports: [{ port: 8080 }] }, 'closed');
        await new Promise<void>((lost) => {
          onLoss = lost;
          relay?.kill('SIGKILL');
        });
        await plane.commit();
        // Two turns of each endpoint only: a refusal by ICMPv6 counts after a retransmission, a second or more.
        for (let turn = 0; turn < 4; turn++) expect(await b.ask(clusterIp)).toMatch(/^a /);
      });

    it('is removed without a trace', async () => {
      await removeServiceRules(systemProcesses, node.prefix);
      expect(await node.shell('nft list ruleset; iptables-save; ip6tables-save; ip link')).not.toMatch(/kube/i);
    });
  },
);
