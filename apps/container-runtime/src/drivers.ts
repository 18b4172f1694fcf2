import type { Host } from '@orrery/runtime';
import type { RuncDriverConfig, SimulatedDriverConfig } from './container-runtime.config.ts';
import type { RuntimeDriver } from './cri-service/runtime-driver.ts';
import { LocalDriver } from './local-pods/local-driver.ts';
import type { HostFolder } from './simulated/host-folder.ts';
import type { NetworkParts } from './simulated/pod-network-view.ts';
import { SimulatedDriver } from './simulated/simulated-driver.ts';
import { SimulatedNetwork } from './simulated/simulated-network.ts';

/** The driver that the configuration asks for. What only real containers need is loaded only for them. */
export async function createDriver(
  config: SimulatedDriverConfig | RuncDriverConfig,
  host: Host,
  nodeName: string,
  { network, routing, remotePods }: NetworkParts = { network: new SimulatedNetwork() },
): Promise<RuntimeDriver> {
  if (config.kind === 'runc') {
    const { createRuncDriver } = await import('./runc/runc.driver.ts');
    return createRuncDriver(config, host);
  }
  const options = {
    nodeName,
    podCidr: config.podCidr,
    network,
    routing,
    remotePods,
    logs: hostFolder(config.podLogs, config.podLogsFolder),
    volumes: hostFolder(config.podVolumes, config.podVolumesFolder),
  };
  const { localPods, localVolumes } = config;
  return localPods && localVolumes
    ? new LocalDriver(host, options, localPods, localVolumes)
    : new SimulatedDriver(host, options);
}

function hostFolder(disk: HostFolder['disk'] | undefined, folder: string | undefined): HostFolder | undefined {
  return disk && folder !== undefined ? { disk, folder: folder.replace(/\/+$/, '') } : undefined;
}
