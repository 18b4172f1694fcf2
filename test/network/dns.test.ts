import { createSocket } from 'node:dgram';
import { Resolver } from 'node:dns/promises';
import { on, once } from 'node:events';
import { connect } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, it } from '@jest/globals';
import { ConfigMap, EndpointSlice, Service } from '@orrery/api/objects';
import { BusApiClient } from '@orrery/client';
import { startCluster, type TestCluster } from '@orrery/testing';
import packet from 'dns-packet';
import { publishKubeDns } from '../../apps/dns/src/kube-dns/publish-kube-dns.ts';
import { metricValues } from '../cluster/services/metric-values.ts';
import { loopbackDns } from '../support/obedient-machine.ts';

const kubeDns = { namespace: 'kube-system', name: 'kube-dns' };
const svc = 'default.svc.cluster.local';

let cluster: TestCluster;
let [udpPort, tcpPort] = [0, 0];

/** A resolver outside the cluster, at which every name has the same address for 20 seconds. */
async function startResolver(data: string) {
  const socket = createSocket('udp4');
  const asked: string[] = [];
  socket.on('message', (message, { port, address }) => {
    const { id = 0, questions = [] } = packet.decode(message);
    const name = questions[0]?.name ?? '';
    asked.push(name);
    // A reply with another id comes first, as from a forger.
    for (const reply of [
      { id: id ^ 1, data: '192.0.2.66' },
      { id, data },
    ])
      socket.send(
        packet.encode({
          type: 'response',
          id: reply.id,
          questions,
          answers: [{ name, type: 'A', ttl: 20, data: reply.data }],
        }),
        port,
        address,
      );
  });
  await once(socket.bind(0, '127.0.0.1'), 'listening');
  return { socket, asked, address: `127.0.0.1:${socket.address().port}` };
}

/** A new one each time, because it has a cache. */
function client(): Resolver {
  const resolver = new Resolver();
  resolver.setServers([`127.0.0.1:${udpPort}`]);
  return resolver;
}

async function write(change: Promise<unknown>): Promise<void> {
  await cluster.settle(change);
  await cluster.time.settle();
}

function createService(name: string, spec: Service['spec']): Promise<void> {
  return write(cluster.api.create(Service, { metadata: { namespace: 'default', name }, spec }));
}

async function createHeadless(name: string, endpoints: EndpointSlice['endpoints'], addressType = 'IPv4') {
  await createService(name, { clusterIP: 'None', ports: [{ name: 'sql', port: 1 }] });
  const metadata = { namespace: 'default', name, labels: { 'kubernetes.io/service-name': name } };
  await write(
    cluster.api.create(EndpointSlice, { metadata, addressType, endpoints, ports: [{ name: 'sql', port: 5432 }] }),
  );
}

beforeAll(async () => {
  cluster = await startCluster({ services: ['storage', 'apiserver'], moreServices: [loopbackDns] });
  const slice = await cluster.settle(cluster.api.get(EndpointSlice, kubeDns));
  [udpPort = 0, tcpPort = 0] = (slice?.ports ?? []).map(({ port }) => port);
  await createService('web', { clusterIP: '10.96.0.80', ports: [{ name: 'http', port: 80 }] });
  for (const [name, externalName] of Object.entries({
    alias: `web.${svc}.`,
    circle: `circle.${svc}`,
    out: 'shop.test',
  }))
    await createService(name, { type: 'ExternalName', externalName });
  await createHeadless('db', [
    { addresses: ['10.244.0.5'], hostname: 'db-0' },
    { addresses: ['10.244.0.6'] },
    { addresses: ['10.244.0.7'], hostname: 'db-2', conditions: { ready: false } },
  ]);
  await createHeadless('six', [{ addresses: ['fd00::5'], hostname: 'a' }], 'IPv6');
  await createHeadless('empty', []);
});
afterAll(() => cluster.close());

describe('names of the cluster', () => {
  const srv = (name: string, port: number) => expect.objectContaining({ name: `${name}.${svc}`, port });

  it.each<[string, string, unknown[]]>([
    ['A', `WEB.${svc}`, ['10.96.0.80']],
    ['A', `db.${svc}`, ['10.244.0.5', '10.244.0.6']],
    ['A', `db-0.db.${svc}`, ['10.244.0.5']],
    ['A', `10-244-0-6.db.${svc}`, ['10.244.0.6']],
    ['A', '10-244-3-4.default.pod.cluster.local', ['10.244.3.4']],
    ['A', `alias.${svc}`, ['10.96.0.80']],
    ['AAAA', `six.${svc}`, ['fd00::5']],
    ['CNAME', `out.${svc}`, ['shop.test']],
    ['SRV', `_http._tcp.web.${svc}`, [srv('web', 80)]],
    ['SRV', `_sql._tcp.db.${svc}`, [srv('db-0.db', 5432), srv('10-244-0-6.db', 5432)]],
    ['PTR', '80.0.96.10.in-addr.arpa', [`web.${svc}`]],
    ['PTR', '5.0.244.10.in-addr.arpa', [`db-0.db.${svc}`]],
    ['PTR', `5.${'0.'.repeat(29)}d.f.ip6.arpa`, [`a.six.${svc}`]],
    ['TXT', 'dns-version.cluster.local', [['1.1.0']]],
  ])('%s %s', async (type, name, records) => {
    const found = await client().resolve(name, type);
    expect(found).toEqual(expect.arrayContaining(records));
    expect(found).toHaveLength(records.length);
  });

  it.each([
    ['A', `none.${svc}`, 'ENOTFOUND'],
    ['A', `empty.${svc}`, 'ENOTFOUND'],
    ['A', `db-2.db.${svc}`, 'ENOTFOUND'],
    ['A', 'none.svc.cluster.local', 'ENOTFOUND'],
    ['A', '10-244-3-256.default.pod.cluster.local', 'ENOTFOUND'],
    ['SRV', `_http._udp.web.${svc}`, 'ENOTFOUND'],
    ['AAAA', `web.${svc}`, 'ENODATA'],
    ['A', svc, 'ENODATA'],
    ['A', `circle.${svc}`, 'ESERVFAIL'],
    ['A', 'without-resolvers.test', 'ESERVFAIL'],
  ])('%s %s is %s', async (type, name, code) => {
    await expect(client().resolve(name, type)).rejects.toMatchObject({ code });
  });

  it('follow a change at once, however often they were asked for', async () => {
    const ask = () =>
      client()
        .resolve4(`late.${svc}`)
        .catch(({ code }) => code);
    const questions = [{ name: `late.${svc}`, type: 'A' as const }];
    const plainly = async () =>
      packet.streamDecode(await buffer(connect(tcpPort, '127.0.0.1').end(packet.streamEncode({ questions })))).answers
        ?.length;
    expect([await ask(), await plainly()]).toEqual(['ENOTFOUND', 0]);
    await createHeadless('late', [{ addresses: ['10.244.0.9'] }]);
    expect([await ask(), await plainly()]).toEqual([['10.244.0.9'], 1]);
    await write(cluster.api.delete(EndpointSlice, { namespace: 'default', name: 'late' }));
    expect([await ask(), await plainly()]).toEqual(['ENOTFOUND', 0]);
  });

  it('come cut short over UDP and whole over TCP', async () => {
    await createHeadless(
      'many',
      Array.from({ length: 100 }, (_, index) => ({ addresses: [`10.244.9.${index}`] })),
    );
    const query = { questions: [{ name: `many.${svc}`, type: 'A' as const }] };
    const socket = createSocket('udp4');
    socket.send(packet.encode(query), udpPort, '127.0.0.1');
    const [datagram] = await once(socket, 'message');
    socket.close();
    const { flag_tc, answers } = packet.decode(datagram);
    expect([datagram.length <= 512, flag_tc, answers?.length]).toEqual([true, true, 29]);
    const whole = await buffer(connect(tcpPort, '127.0.0.1').end(packet.streamEncode(query)));
    expect(packet.streamDecode(whole).answers).toHaveLength(100);
  });
});

describe('other names', () => {
  let outside: Awaited<ReturnType<typeof startResolver>>;
  let office: typeof outside;

  beforeAll(async () => {
    [outside, office] = [await startResolver('192.0.2.1'), await startResolver('192.0.2.2')];
    const gone = await startResolver('192.0.2.3');
    gone.socket.close();
    const data = {
      upstreamNameservers: JSON.stringify([gone.address, outside.address]),
      stubDomains: JSON.stringify({ 'office.test': [office.address] }),
    };
    await write(cluster.api.create(ConfigMap, { metadata: kubeDns, data }));
  });
  const [silent, socket] = [createSocket('udp4'), createSocket('udp4')];
  afterAll(() => {
    for (const { socket } of [outside, office]) socket.close();
    silent.close();
    socket.close();
  });

  it.each([
    ['backoffice.test', '192.0.2.1'],
    ['printer.office.test', '192.0.2.2'],
    [`out.${svc}`, '192.0.2.1'],
  ])('come from the resolver of their domain that answers: %s', async (name, address) => {
    expect(await client().resolve4(name)).toEqual([address]);
  });

  it('are kept for their time to live', async () => {
    const times: unknown[] = [];
    for (let round = 0; round < 3; round++) {
      times.push((await client().resolve4('kept.test', { ttl: true }))[0]?.ttl);
      await cluster.time.advance('12s');
    }
    expect(times).toEqual([20, 8, 20]);
    expect(outside.asked.filter((name) => name === 'kept.test')).toHaveLength(2);
  });

  it("are counted under CoreDNS' names, as are names of the cluster", async () => {
    const unit = cluster.units.find((one) => one.startsWith('dns')) ?? '';
    const before = metricValues(cluster.metrics(unit));
    await client().resolve4('counted.test');
    await client().resolve4('counted.test');
    await expect(client().resolveSrv(`missing.${svc}`)).rejects.toThrow('ENOTFOUND');
    const grown = [...metricValues(cluster.metrics(unit))]
      .map(([series, value]) => [series, value - (before.get(series) ?? 0)] as const)
      .filter(([series, by]) => by > 0 && /^coredns_\w+_(total|count)\b/.test(series))
      .map(([series, by]) => [series.replace(/server="dns:..:53",zones?="\.",?|to="[\d.:]+",/, ''), by]);
    expect(Object.fromEntries(grown)).toEqual({
      'coredns_dns_requests_total{proto="udp",type="A"}': 2,
      'coredns_dns_requests_total{proto="udp",type="SRV"}': 1,
      'coredns_dns_responses_total{rcode="NOERROR"}': 2,
      'coredns_dns_responses_total{rcode="NXDOMAIN"}': 1,
      'coredns_dns_request_duration_seconds_count{}': 3,
      'coredns_dns_request_size_bytes_count{proto="udp"}': 3,
      'coredns_dns_response_size_bytes_count{proto="udp"}': 3,
      'coredns_cache_requests_total{}': 2,
      'coredns_cache_misses_total{}': 1,
      'coredns_cache_hits_total{type="success"}': 1,
      'coredns_proxy_request_duration_seconds_count{proxy_name="forward",rcode="NOERROR"}': 1,
    });
  });

  it('do not hold up 10,000 questions for the cluster while their resolver is silent', async () => {
    await once(silent.bind(0, '127.0.0.1'), 'listening');
    const stubDomains = JSON.stringify({
      'office.test': [office.address],
      dead: [`127.0.0.1:${silent.address().port}`],
    });
    await write(cluster.api.patch(ConfigMap, kubeDns, { type: 'merge', body: { data: { stubDomains } } }));
    const ask = (id: number, name: string) =>
      socket.send(packet.encode({ id, questions: [{ name, type: 'A' }] }), udpPort, '127.0.0.1');
    let [answered, failed] = [0, 0];
    ask(0, `web.${svc}`);
    for await (const [reply] of on(socket, 'message')) {
      if (reply.readUInt16BE(6) === 0) failed++;
      else if (reply.readUInt16BE(0) !== answered || ++answered === 10_000) break;
      else {
        if (answered <= 600) ask(answered, `${answered}.dead`);
        ask(answered, `web.${svc}`);
      }
    }
    // 500 wait for the resolver; the others are turned away.
    expect([answered, failed]).toEqual([10_000, 100]);
    await cluster.time.advance('3s');
  });

  it('keep their resolvers when the ConfigMap is wrong', async () => {
    await write(
      cluster.api.patch(ConfigMap, kubeDns, { type: 'merge', body: { data: { stubDomains: '{"office.test": 1}' } } }),
    );
    expect(await client().resolve4('door.office.test')).toEqual(['192.0.2.2']);
  });
});

describe('the Service kube-dns', () => {
  it('is in the only namespace in which the server may write', async () => {
    const { bus, subjects, host } = await cluster.connect('as-dns');
    const api = new BusApiClient(bus, subjects, 'system:dns', { timers: host.timers });
    const patched = api.patch(EndpointSlice, { namespace: 'default', name: 'db' }, { type: 'merge', body: {} });
    await expect(cluster.settle(patched)).rejects.toThrow('forbidden');
  });

  it('is left to the pods of a selector, and comes back when it is deleted', async () => {
    const endpoints = async () => (await cluster.settle(cluster.api.get(EndpointSlice, kubeDns)))?.endpoints ?? [];
    await write(
      cluster.api.patch(Service, kubeDns, { type: 'merge', body: { spec: { selector: { 'k8s-app': 'kube-dns' } } } }),
    );
    expect(await endpoints()).toEqual([]);
    await write(cluster.api.delete(Service, kubeDns));
    await cluster.time.advance('2s');
    expect(await endpoints()).toMatchObject([{ addresses: ['10.244.0.1'] }]);
  });
});

describe('publishing kube-dns with a cache that lacks the Service', () => {
  const nothing = { get: () => undefined };
  const publish = (serviceIp: string) =>
    cluster.settle(
      publishKubeDns(cluster.api, { services: nothing, slices: nothing } as never, {
        serviceIp,
        advertiseAddress: '127.0.0.1',
        ports: { udp: udpPort, tcp: tcpPort },
      }),
    );

  it('does not report its own cluster IP as taken', async () => {
    const service = await cluster.settle(cluster.api.get(Service, kubeDns));
    await expect(publish(service?.spec.clusterIP ?? '')).resolves.toBeUndefined();
  });
});
