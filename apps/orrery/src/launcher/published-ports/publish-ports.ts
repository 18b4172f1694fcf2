import { Service } from '@orrery/api/objects';
import type { ApiClient } from '@orrery/client';
import { publishedPort } from '@orrery/cluster/basics';
import { dial } from '@orrery/runtime';
import type { ClusterNetwork } from '@orrery/service';
import { isInDriverContainer } from '../../channels/container-link/relay-client.driver.ts';
import { freeApiPort } from '../../host/api-port.driver.ts';
import type { ResolvedOptions } from '../../options/up-options.ts';
import { explaining, relayTcp, relayUdp } from './relays.driver.ts';

const loopback = '127.0.0.1';
const ingressPorts = [80, 443];
const triesMax = 20;

/**
 * Opens the ports of the own services of a cluster that is rootless or in Docker on the host's loopback, under the same numbers. `optional` ones may be taken. Returns the
 * dashboard's, which is another if the wanted one is taken. Throws `UsageError`.
 */
export async function publishServicePorts(
  options: ResolvedOptions,
  optional: readonly number[],
  dashboard: number,
): Promise<number> {
  const { port: api, etcdPort, storageReplicas } = options;
  const open = (port: number) => relayTcp(loopback, port, () => dial(loopback, port));
  const members = etcdPort === undefined ? [] : Array.from({ length: storageReplicas }, (_, at) => etcdPort + at);
  // In Docker, the relay has opened a port of its own choice for the API.
  for (const port of isInDriverContainer() ? members : [api, ...members])
    await open(port).catch(explaining(loopback, port));
  await Promise.allSettled(optional.map(open));
  if (options.without?.includes('dashboard')) return dashboard;
  for (let tries = 1; ; tries++) {
    const port = await freeApiPort(tries === 1 ? dashboard : undefined);
    const [outcome] = await Promise.allSettled([open(port)]);
    if (outcome.status === 'fulfilled') return port;
    if (tries === triesMax) explaining(loopback, port)(outcome.reason);
  }
}

/** Opens the ports of `--publish`. Where nothing has port 80 or 443 of the node, the built-in Ingress controller responds. Throws `UsageError`. */
export async function publishNodePorts(
  { publish = [], rootless }: ResolvedOptions,
  { hosts, gatewayIp }: ClusterNetwork,
  api: () => ApiClient,
): Promise<void> {
  for (const { node, address, hostPort, nodePort: port, protocol } of publish.map((mapping) =>
    publishedPort(mapping),
  )) {
    const host = (node === undefined ? Object.values(hosts ?? {})[0] : hosts?.[node])?.address ?? gatewayIp;
    // The node is the host itself, so a connection to its port would come back here. Its rules take NodePorts and hostPorts first.
    const isOwnPort =
      !rootless && !isInDriverContainer() && !hosts && port === hostPort && ['0.0.0.0', '::', host].includes(address);
    const toIngress = async () => dial(await ingressAddress(api(), port), port);
    const connect = isOwnPort ? toIngress : () => dial(host, port).catch(toIngress);
    if (protocol === 'tcp') await relayTcp(address, hostPort, connect).catch(explaining(address, hostPort));
    else if (!isOwnPort) await relayUdp(address, hostPort, { host, port }).catch(explaining(address, hostPort));
  }
}

async function ingressAddress(api: ApiClient, port: number): Promise<string> {
  if (!ingressPorts.includes(port)) throw new Error(`nothing listens on port ${port}`);
  const { items } = await api.list(Service, {
    namespace: 'kube-system',
    labelSelector: 'orrery.local/entrance=ingress',
  });
  const address = items[0]?.status.loadBalancer?.ingress?.[0]?.ip;
  if (address === undefined) throw new Error('the cluster has no Ingress');
  return address;
}
