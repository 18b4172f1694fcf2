import { apiServerAddresses, type LauncherParts, machineCount } from '@orrery/cluster';
import type { Host } from '@orrery/runtime';
import type { ClusterNetwork } from '@orrery/service';
import { freeApiPort } from '../host/api-port.driver.ts';
import type { ResolvedOptions } from '../options/up-options.ts';
import { LoadBalancer } from './load-balancer/load-balancer.driver.ts';

/** What a launcher needs for `--topology ha` beside the plans. `authority` is the cluster's certificate. */
export async function haParts(
  { port, containers }: ResolvedOptions,
  { gatewayIp }: ClusterNetwork,
  authority: string,
  { timers, logger }: Host,
): Promise<NonNullable<LauncherParts['ha']>> {
  const routePorts = new Set<number>();
  while (routePorts.size < machineCount) routePorts.add(await freeApiPort(undefined));
  const addresses = containers === 'runc' ? ['127.0.0.1', gatewayIp] : ['127.0.0.1'];
  const balancing = { addresses, backends: apiServerAddresses, port, authority };
  return {
    routePorts: [...routePorts],
    loadBalancer: new LoadBalancer({
      ...balancing,
      processId: process.pid,
      timers,
      logger: logger.child({ unit: 'load-balancer' }),
    }),
  };
}
