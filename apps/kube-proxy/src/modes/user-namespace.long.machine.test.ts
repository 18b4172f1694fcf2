/** @needs nft */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, it } from '@jest/globals';
import type { EndpointSlice, Service } from '@orrery/api/objects';
import { routedPorts } from '@orrery/api/routing';
import { createLogger, type StreamingProcesses, systemProcesses } from '@orrery/runtime';
import type { DataPlane } from '../data-plane/data-plane.ts';
import { NodePrograms } from '../node-programs/node-programs.ts';
import { dataPlane } from './data-planes.ts';
import { removeServiceRules } from './remove-rules.ts';

const serviceCount = 120;
const addressOf = (net: number, index: number) => `10.${net}.${index >> 8}.${index & 255}`;

/** A Service of two ports, whose load balancer is closed to the node. */
function serve(plane: DataPlane, index: number, endpointNet: number, endpointCount: number): void {
  const metadata = { namespace: 'shop', name: `s${index}`, labels: { 'kubernetes.io/service-name': `s${index}` } };
  const ports = (...numbers: number[]) => numbers.map((port, at) => ({ name: `p${at}`, protocol: 'TCP', port }));
  const service: unknown = {
    metadata,
    spec: { clusterIP: addressOf(96, index), ports: ports(80, 81), loadBalancerSourceRanges: ['192.0.2.0/24'] },
    status: { loadBalancer: { ingress: index === 0 ? [{ ip: '10.97.0.1' }] : [] } },
  };
  const endpoints = Array.from({ length: endpointCount }, (_, at) => ({ addresses: [addressOf(endpointNet, at + 1)] }));
  const slice: unknown = { metadata, addressType: 'IPv4', endpoints, ports: ports(8080, 8080) };
  const place = { nodeName: 'here', zone: undefined };
  plane.set(metadata.name, routedPorts(service as Service, [slice as EndpointSlice], 'IPv4', place), undefined);
}

it.each(['iptables', 'nftables'] as const)(
  'serves every Service throughout a restart in a user namespace, where the mode %s writes in parts [1 of modes]',
  async (mode) => {
    const program = join(import.meta.dirname, 'testdata/test-host.mjs');
    const node = spawn('unshare', ['--map-root-user', '--net', process.execPath, program, 'node']);
    try {
      const lines = createInterface({ input: node.stdout })[Symbol.asyncIterator]();
      await lines.next();
      const ask = async (ip: string, port = 80, patienceMs = 10_000): Promise<string> => {
        node.stdin.write(`${JSON.stringify({ ip, port, patienceMs })}\n`);
        return String((await lines.next()).value).replace(/ .*/, '');
      };
      const prefix = ['nsenter', `--target=${node.pid}`, '--user', '--net', '--preserve-credentials', '--'];
      const shell = (script: string) => new NodePrograms(systemProcesses, prefix).output(['sh', '-ec', script]);
      await shell(`ip link set lo up; ip address add 10.244.0.1/16 dev lo; ip address add 10.245.0.1/16 dev lo
        ip link add out type veth; ip link set out up; ip route add default dev out src 10.244.0.1`);

      let afterEachProgram = async () => {};
      const processes: StreamingProcesses = {
        ...systemProcesses,
        run: (...args) => systemProcesses.run(...args).finally(afterEachProgram),
      };
      const start = async (count: number, endpointNet: number): Promise<DataPlane> => {
        const plane = await dataPlane(mode, {
          clusterCidr: '10.244.0.0/15',
          programs: new NodePrograms(processes, prefix),
          logger: createLogger({ level: 'warn' }),
          onLoss: () => {},
        });
        for (let index = 0; index < count; index++) serve(plane, index, endpointNet, index === 0 ? 300 : 1);
        await plane.commit();
        return plane;
      };
      await start(serviceCount + 1, 244);

      const [served, closed] = [new Set<string>(), new Set<string>()];
      afterEachProgram = async () => {
        for (const index of [0, serviceCount / 2, serviceCount - 1]) served.add(await ask(addressOf(96, index), 81));
        closed.add(await ask('10.97.0.1', 80, 10));
      };
      const plane = await start(serviceCount, 245);
      expect([...served]).toEqual(['node']);
      expect(closed).not.toContain('node');

      const ruleset = () => shell('nft --handle --stateless list ruleset');
      await shell('ip address del 10.244.0.1/16 dev lo; ip route replace default dev out src 10.245.0.1');
      for (let index = 0; index < serviceCount; index++) expect(await ask(addressOf(96, index))).toBe('node');
      const written = await ruleset();
      expect(written).not.toContain(`/s${serviceCount}`);
      plane.doubt();
      await plane.commit();
      expect(await ruleset()).toBe(written);

      await removeServiceRules(systemProcesses, prefix);
      expect(await ruleset()).not.toMatch(/kube/i);
    } finally {
      node.stdin.end();
    }
  },
  120_000,
);
