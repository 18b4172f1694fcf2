import { MemoryBroker, Subjects } from '@orrery/bus';
import type { ClusterLauncher, ClusterLayout } from '@orrery/cluster';
import {
  type ContainerRuntimeSettings,
  containerRuntimeService,
  type RuncDriverConfig,
} from '@orrery/container-runtime';
import { InProcessCriEndpoint } from '@orrery/cri';
import { forEachBounded, type Host, systemHost } from '@orrery/runtime';
import { type ClusterNetwork, ORRERY_VERSION, startService } from '@orrery/service';
import { NodeVolumeData } from '../nodes/volume-data/node-volume-data.driver.ts';

/** Pods that are removed at once: each mostly waits for programs of its own. */
const removalsMax = 16;
/** A plugin from elsewhere may need the API server, which has stopped, to release a pod's address. */
const foreignPluginTimeoutMs = 10_000;

/** Asks a runtime, started for this only, to remove every pod sandbox with its containers. */
export async function removeContainers(
  { nodeName: node, driver }: ContainerRuntimeSettings,
  { cni }: Pick<ClusterNetwork, 'cni'>,
  host: Host,
): Promise<void> {
  const runc = driver as RuncDriverConfig;
  const endpoint = new InProcessCriEndpoint();
  const broker = new MemoryBroker({ timers: host.timers, logger: host.logger });
  const bus = broker.connect();
  const running = await startService(
    containerRuntimeService,
    {
      nodeName: node,
      endpoint,
      streaming: undefined,
      driver: cni ? { ...runc, cni: { ...runc.cni, abandonAfterMs: foreignPluginTimeoutMs } } : runc,
    },
    { host, bus, subjects: new Subjects('down'), instance: node },
    { processId: process.pid, version: ORRERY_VERSION },
  );
  const cri = await endpoint.connect();
  const { items } = await cri.listPodSandbox({ filter: undefined });
  await forEachBounded(items, removalsMax, async ({ id }) => {
    await cri.stopPodSandbox({ podSandboxId: id });
    await cri.removePodSandbox({ podSandboxId: id });
  });
  cri.close();
  await running.stop();
  await bus.close();
}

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
