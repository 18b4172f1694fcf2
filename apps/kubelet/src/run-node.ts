import { ConsumptionMeter } from './eviction/consumption-meter.ts';
import { Evictions } from './eviction/evictions.ts';
import { simulatedMachine } from './node/machine.ts';
import { NodeLease } from './node/node-lease.ts';
import { NodeRegistration } from './node/node-registration.ts';
import { PodCidrHandover } from './node/pod-cidr-handover.ts';
import type { NodeBase, NodeParts } from './node-parts.ts';
import { PluginWatcher } from './plugins/plugin-watcher.ts';
import type { NodeContext } from './pod-workers/node-context.ts';
import type { PodWorkers } from './pod-workers/pod-workers.ts';
import { RestorePause } from './restore/restore-pause.ts';
import { GracefulShutdown } from './shutdown/graceful-shutdown.ts';
import { logindNotice } from './shutdown/logind-notice.ts';
import { simulatedShutdownNotice } from './shutdown/shutdown-notice.ts';
import type { UsageReader } from './stats/usage-reader.ts';

/** Of the kubelet's own API. */
export interface Served {
  /** Undefined where nothing listens. */
  readonly port: number | undefined;
  readonly usage: UsageReader;
}

const uninitializedTaint = {
  key: 'node.cloudprovider.kubernetes.io/uninitialized',
  value: 'true',
  effect: 'NoSchedule',
};

/** Registers the node, sets its workers going, and starts what watches over both. */
export async function runNode(
  base: NodeBase,
  parts: NodeParts,
  workers: PodWorkers,
  { port, usage }: Served,
): Promise<RestorePause> {
  const { config, policy, host, startup, api, pods, node, cri, machine } = base;
  const { context, equipment, upkeep, sockets } = parts;
  const { statuses, volumes } = context;
  const registration = nodeRegistration(base, context, port, () => podCidr.again());
  const lease = new NodeLease(
    host,
    api,
    config.nodeName,
    config.leaseIntervalMs ?? 10_000,
    () => registration.node,
    config.assignment !== undefined,
  );
  const podCidr: PodCidrHandover = new PodCidrHandover(node, cri, host.logger, () => registration.refresh());
  workers.onRuntimeBack = () => registration.refresh();
  equipment.plugins.changed = () => {
    registration.refresh();
    for (const uid of context.hardware.holders()) workers.wake(uid);
  };
  equipment.drivers.healthChanged = () => {
    for (const uid of context.claimedDevices.holders()) workers.wake(uid);
  };
  if (config.assignment) podCidr.assign(config.assignment.podCidrs);
  await startup.run(podCidr);
  await Promise.all([startup.run(registration), startup.run(statuses), startup.run(workers)]);
  await startup.run(lease);
  const meter = new ConsumptionMeter(context, machine, () => usage.read());
  await startup.run(
    new Evictions(context, {
      meter,
      pods,
      workers,
      registration,
      removeUnusedImages: () => upkeep.collector.removeUnused(),
    }),
  );
  if (policy.shutdownStages.length > 0) {
    const notice =
      machine !== simulatedMachine && host.processes
        ? logindNotice(host.processes, host.logger)
        : simulatedShutdownNotice(node);
    await startup.run(new GracefulShutdown(context, workers, registration, notice));
  }
  await startup.run(
    new PluginWatcher(sockets, config.folder, host, {
      CSIPlugin: volumes.csiDrivers,
      DevicePlugin: equipment.plugins,
      DRAPlugin: equipment.drivers,
    }),
  );
  const restorePause = new RestorePause(context, base, workers, registration);
  await startup.run(restorePause);
  return restorePause;
}

function nodeRegistration(
  { config, node, facts, runtimeVersion }: NodeBase,
  context: NodeContext,
  kubeletPort: number | undefined,
  onRuntimeNotReady: () => void,
): NodeRegistration {
  const { host, api, cri, events, policy, capacity, allocatable } = context;
  return new NodeRegistration(host, api, cri, events, node.lister, {
    nodeName: config.nodeName,
    nodeIp: config.nodeIp,
    nodeIpv6: config.nodeIpv6,
    state: context.state,
    release: context.release,
    taints: [...policy.registerWithTaints, ...(config.hasCloudProvider ? [uninitializedTaint] : [])],
    labels: context.imported?.labels ?? config.labels ?? {},
    assignment: config.assignment,
    nodeInfo: context.imported?.nodeInfo,
    facts,
    capacity,
    allocatable,
    runtimeVersion: `${runtimeVersion.name}://${runtimeVersion.version}`,
    kubeletPort,
    statusIntervalMs: policy.statusIntervalMs ?? config.nodeStatusIntervalMs ?? 10_000,
    onRuntimeNotReady,
  });
}
