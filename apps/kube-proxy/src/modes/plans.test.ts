import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from '@jest/globals';
import { type RoutedPort, routedPorts } from '@orrery/api/routing';
import { familyOf } from '@orrery/packet-filter';
import { parseAllDocuments } from 'yaml';
import { IptablesPlane } from '../iptables-rules/iptables-plane.ts';
import { ipvsCommands, savedServers, virtualServers } from '../ipvs/virtual-servers.ts';
import { NftTable } from '../nftables/nft-table.ts';
import { portObjects } from '../nftables/nftables-rules.ts';

/** Each `x.yaml` holds services and endpoint slices; `x.golden.txt` the iptables rules that node-1 has for them. */
const shared = join(import.meta.dirname, '../iptables-rules/testdata');
const own = join(import.meta.dirname, 'testdata');
const cases = readdirSync(shared).flatMap((name) => /^(.*)\.yaml$/.exec(name)?.[1] ?? []);
const pods = '10.244.0.0/16';

function portsOf(name: string, folder = shared, clusterCidr = pods): RoutedPort[] {
  const objects = parseAllDocuments(readFileSync(join(folder, `${name}.yaml`), 'utf8')).map((one) => one.toJS());
  const ofKind = (kind: string) => objects.filter((object) => object.kind === kind);
  return ofKind('Service').flatMap((service) =>
    routedPorts({ status: {}, ...service }, ofKind('EndpointSlice'), familyOf(clusterCidr), {
      nodeName: 'node-1',
      zone: 'a',
    }),
  );
}

function expectGolden(folder: string, name: string, text: string): void {
  const file = join(folder, `${name}.golden.txt`);
  if (process.env.UPDATE_GOLDEN) writeFileSync(file, text);
  expect(text).toBe(readFileSync(file, 'utf8'));
}

/** Sets a service's ports, and returns the text that the kernel gets for the change. */
type Writer = (service: string, ports: RoutedPort[]) => Promise<string>;

function iptables(clusterCidr = pods): Writer {
  const inputs: string[] = [];
  const ignore = async () => {};
  const plane = new IptablesPlane(
    { chains: async () => [], restore: async (text) => void inputs.push(text), ensureJump: ignore, removeJump: ignore },
    clusterCidr,
  );
  return async (service, ports) => {
    plane.set(service, ports);
    await plane.commit();
    return inputs.splice(0).join('');
  };
}

function nftables(clusterCidr = pods, picker: 'nftables' | 'ipvs' = 'nftables'): Writer {
  const table = new NftTable('TABLE');
  return async (service, ports) => {
    table.objects.set(
      service,
      ports.flatMap((port) => portObjects(port, { clusterCidr, picker })),
    );
    return table.update().flat().join('\n');
  };
}

async function otherModes(ports: RoutedPort[], clusterCidr = pods): Promise<string> {
  const servers = ports.flatMap((port) => virtualServers(port, '10.243.0.1'));
  const ipvs = servers.flatMap((after) => ipvsCommands({ before: undefined, after }));
  return [
    '# nftables',
    await nftables(clusterCidr)('s', ports),
    '# ipvs',
    ...ipvs,
    await nftables(clusterCidr, 'ipvs')('s', ports),
    '',
  ].join('\n');
}

describe('the rules of kube-proxy', () => {
  it.each(cases)('for %s', async (name) => {
    expectGolden(shared, name, await iptables()('s', portsOf(name)));
    expectGolden(own, name, await otherModes(portsOf(name)));
  });

  it.each([pods, 'fd00:244::/56'])('for a dual-stack service and pods in %s', async (cidr) => {
    const ports = portsOf('dual-stack', own, cidr);
    expectGolden(
      own,
      `dual-stack-${familyOf(cidr).toLowerCase()}`,
      (await iptables(cidr)('s', ports)) + (await otherModes(ports, cidr)),
    );
  });

  it('give each of n endpoints the same share', async () => {
    const ports = portsOf('cluster-ip');
    expect((await iptables()('s', ports)).match(/(?<=--probability )\S+/g)).toEqual(['0.3333333333', '0.5000000000']);
    expect((await nftables()('s', ports)).match(/(?<=random mod )\S+/g)).toEqual(['3', '2']);
  });

  it.each([iptables, nftables])('are written only for the service whose endpoints change: %p', async (mode) => {
    const write = mode();
    const hello = portsOf('cluster-ip');
    await write('default/web', portsOf('source-ranges'));
    await write('default/hello', hello);
    expect(await write('default/hello', hello)).toBe('');
    const change = await write(
      'default/hello',
      hello.map((port) => ({ ...port, cluster: port.cluster.slice(1) })),
    );
    expect(change).toContain('default/hello');
    expect(change).not.toContain('default/web');
  });

  it('lead from what IPVS holds to what it should hold', () => {
    const [before, stale, ...others] = savedServers(
      `-A -t 10.96.0.20:80 -s rr -p 60
-a -t 10.96.0.20:80 -r 10.244.0.2:8080 -m -w 1
-a -t 10.96.0.20:80 -r 10.244.0.3:8080 -m -w 1
-a -t 10.96.0.20:80 -r 10.244.1.3:8080 -m -w 1
-a -t 10.96.0.20:80 -r 10.244.9.9:8080 -m -w 1
-A -u 10.96.0.10:53 -s rr
-A -t [fd00:96::1]:80 -s rr`,
      'IPv4',
    );
    const [after] = portsOf('cluster-ip').flatMap((port) => virtualServers(port, undefined));
    expect(others).toEqual([]);
    expect(
      [
        { before, after },
        { before: stale, after: undefined },
      ].flatMap(ipvsCommands),
    ).toEqual([
      '-E -t 10.96.0.20:80 -s rr',
      '-a -t 10.96.0.20:80 -r 10.244.1.2:8080 -m -w 1',
      '-e -t 10.96.0.20:80 -r 10.244.1.3:8080 -m -w 0',
      '-d -t 10.96.0.20:80 -r 10.244.9.9:8080',
      '-D -u 10.96.0.10:53',
    ]);
  });
});
