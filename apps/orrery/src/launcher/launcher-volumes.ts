import type { ClusterLauncher, ClusterLayout } from '@orrery/cluster';
import { type Host, systemHost } from '@orrery/runtime';
import { NodeVolumeData } from '../nodes/volume-data/node-volume-data.driver.ts';
import { removeContainers } from './remove-containers.ts';

/** The volumes of a launcher's nodes with real containers. */
export function launcherVolumes(
  launcher: ClusterLauncher,
  layout: ClusterLayout,
  host: Host,
  network: { readonly cni?: 'none' },
): NodeVolumeData {
  const runtimes = launcher.allPlans.flatMap((plan) => (plan.service === 'container-runtime' ? plan : []));
  return new NodeVolumeData({
    layout,
    host,
    nodes: runtimes.map(({ instance }) => instance),
    async removePods(node) {
      for (const { unit, settings } of runtimes.filter(({ instance }) => instance === node)) {
        const driver = { ...settings.driver, localPods: launcher.localPods };
        await removeContainers(
          { ...settings, driver },
          network,
          systemHost({ ...host, dataFolder: layout.service(unit) }),
        );
      }
    },
  });
}
