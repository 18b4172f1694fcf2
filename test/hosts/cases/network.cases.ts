import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { retried } from '../../support/test-machine.ts';
import { webPod, webService } from '../../support/web.fixture.ts';
import type { Host } from '../harness/host.ts';
import type { ThreeHosts } from './three-hosts.ts';

const name = 'network';
const holds = (ip: string) => `ip address show eth0 | grep -qF ' ${ip}/32'`;
const lookUp = 'timeout 1 nslookup -type=a kubernetes.default.svc.cluster.local >/dev/null';
const connectToApi = 'timeout 1 nc 10.96.0.1 443 </dev/null';

/** Drops what `host` sends or forwards, so that a peer seems dead to it while the servers keep their quorum. */
async function whileDropping(host: Host, match: string, check: () => Promise<unknown>): Promise<void> {
  await host.shell(`iptables -w -t mangle -I POSTROUTING ${match} -j DROP`);
  await check().finally(() => host.shell(`iptables -w -t mangle -D POSTROUTING ${match} -j DROP`));
}

export function networkCases(hosts: ThreeHosts): void {
  const addressOf = async (kind: string) => {
    const path = 'jsonpath={.status.loadBalancer.ingress[0].ip}';
    await hosts.first.kubectl('wait', `--for=${path}`, kind, name);
    return hosts.first.kubectl('get', kind, name, '-o', path);
  };

  beforeAll(async () => {
    const { first, worker } = hosts;
    const paths = [{ path: '/', pathType: 'Prefix', backend: { service: { name, port: { number: 80 } } } }];
    await first.apply(
      webPod(name, worker.nodeName),
      webService(name, name, 103, { type: 'LoadBalancer', externalTrafficPolicy: 'Local' }),
      {
        apiVersion: 'networking.k8s.io/v1',
        kind: 'Ingress',
        metadata: { name },
        spec: { rules: [{ host: name, http: { paths } }] },
      },
    );
    await first.kubectl('wait', '--for=condition=Ready', '--timeout=90s', 'pod', name);
  });
  afterAll(() => hosts.first.kubectl('delete', 'ingress,service,pod', name));

  it("a load balancer with the policy Local is on its pod's host, and keeps the client's address", async () => {
    const { client } = hosts;
    expect(await client.fetch(`${await addressOf('service')}/cgi-bin/client`)).toBe(client.address);
  });

  it("the Ingress leads from a server to the worker's pod", async () => {
    const request = `curl -fs --max-time 1 -H 'Host: ${name}' ${await addressOf('ingress')}`;
    expect(await hosts.client.shell(retried(request))).toBe(name);
  });

  it("the other server takes the Ingress's address over, and tells clients with a gratuitous ARP [long]", async () => {
    const { first, second, client } = hosts;
    const ip = await addressOf('ingress');
    const request = retried(`curl -fs --max-time 1 -H 'Host: ${name}' ${ip} | grep -x ${name}`);
    await client.shell(request);
    const isOnFirst = (await first.run(['sh', '-c', holds(ip)])).exitCode === 0;
    const [holder, other] = isOnFirst ? [first, second] : [second, first];
    const [{ address: mac }] = JSON.parse(await other.shell('ip -json link show eth0'));
    await whileDropping(other, `-d ${holder.address} -p tcp --dport 6453`, async () => {
      await client.shell(retried(`ip neighbour show ${ip} | grep -q ${mac}`));
      await client.shell(request);
    });
    await other.shell(retried(`! ${holds(ip)}`));
  });

  it('a pod that loses the first server gets DNS and the API from the second [long]', async () => {
    const { first, second, worker } = hosts;
    const always = `(for i in $(seq 20); do ${lookUp} && ${connectToApi} || exit 1; done)`;
    // Responses pass, since the first server may relay the command.
    await whileDropping(worker, `-d ${first.address} -m conntrack --ctstate NEW`, () =>
      second.inPod(name, retried(always)),
    );
  });

  it('each server serves the metrics API', async () => {
    for (const server of [hosts.first, hosts.second])
      expect(await server.kubectl('get', '--raw', '/apis/metrics.k8s.io/v1beta1')).toContain('NodeMetrics');
  });
}
