import { CustomResourceDefinition, PersistentVolume, PersistentVolumeClaim } from '@orrery/api/objects';
import { ApiEventRecorder, type ClusterSource } from '@orrery/client';
import { ControllerMetrics, ControllerRuntime, isConditionTrue } from '@orrery/controller';
import { serviceClient, unixPluginSockets } from '@orrery/grpc/plugins';
import { ControllerDefinition } from '@orrery/proto/csi';
import type { Milliseconds } from '@orrery/runtime';
import type { MetricsRegistry, SavePause, Startup } from '@orrery/service';
import { ProvisionReconciler } from './claims/provision.reconciler.ts';
import { ReclaimReconciler } from './claims/reclaim.reconciler.ts';
import { ResizeReconciler } from './claims/resize.reconciler.ts';
import { CapacityReconciler } from './classes/capacity.reconciler.ts';
import { measuredController } from './driver/measured-controller.ts';
import { NodeDriver } from './driver/node-driver.ts';
import { serveDriver } from './driver/serve-driver.ts';
import { SnapshotReconciler } from './snapshots/snapshot.reconciler.ts';
import { SnapshotContentReconciler } from './snapshots/snapshot-content.reconciler.ts';
import { startWhen } from './start-when.ts';
import {
  driverName,
  provisionerNames,
  snapshotGroup,
  type VolumeProvisionerConfig,
} from './volume-provisioner-config.ts';

/** A copy that takes longer goes on, and the next call finds it. */
const timeoutMs: Milliseconds = 120_000;

/** Starts the driver and its controllers; those of snapshots when the cluster has their kinds. */
export async function startProvisioning(
  startup: Startup,
  config: VolumeProvisionerConfig,
  context: ClusterSource,
  registry: MetricsRegistry,
  savePause: SavePause,
): Promise<void> {
  const { api, host } = context;
  const { sockets = unixPluginSockets } = config;
  const socket = await serveDriver(startup, { ...config, sockets, savePause }, host);
  const controller = serviceClient(ControllerDefinition, {
    sockets,
    socket,
    timers: host.timers,
    timeoutMs,
    signal: startup.signal,
  });
  const driver = new NodeDriver(config.nodeName, measuredController(controller, registry, host.clock));
  const events = new ApiEventRecorder(api, host, { component: driverName, hostName: config.nodeName });

  const metrics = new ControllerMetrics(registry);
  const runtime = new ControllerRuntime(context, { metrics });
  const { informers } = runtime;
  const claims = informers.for(PersistentVolumeClaim).lister;
  const volumes = informers.for(PersistentVolume).lister;
  const definitions = informers.for(CustomResourceDefinition, {
    fieldSelector: `metadata.name=volumesnapshots.${snapshotGroup}`,
  });
  runtime.register(new ProvisionReconciler(informers, driver, events, provisionerNames(config)));
  runtime.register(new ResizeReconciler(claims, volumes, driver, events, host.clock));
  runtime.register(new ReclaimReconciler(volumes, driver));
  runtime.register(new CapacityReconciler(informers, driver));
  await startup.run(runtime);

  const hasSnapshots = () =>
    definitions.lister.list().some(({ status }) => isConditionTrue(status.conditions, 'Established'));
  await startWhen(startup, host, [definitions], hasSnapshots, (parts) => {
    const snapshots = new ControllerRuntime(context, { metrics });
    snapshots.register(new SnapshotReconciler(snapshots.informers, claims, volumes, driver));
    snapshots.register(new SnapshotContentReconciler(snapshots.informers, driver));
    return parts.run(snapshots);
  });
}
