import { type PluginMethods, type PluginSockets, serviceMethods } from '@orrery/grpc/plugins';
import { ControllerDefinition, IdentityDefinition, NodeDefinition } from '@orrery/proto/csi';
import { RegistrationDefinition } from '@orrery/proto/plugin-registration';
import { type Host, systemProcesses } from '@orrery/runtime';
import type { SavePause } from '@orrery/service';
import { ORRERY_VERSION, type Startup } from '@orrery/service';
import { driverName, type VolumeProvisionerConfig } from '../volume-provisioner-config.ts';
import { controllerService } from './controller-service.ts';
import { HostVolumeDisk } from './host-volume-disk.driver.ts';
import { nodeService } from './node-service.ts';
import { bytesOf } from './sizes.ts';
import type { Stored } from './volume-disk.ts';
import { simulatedDisk } from './volume-disk.ts';
import { VolumeStore } from './volume-store.ts';

const identity = serviceMethods(IdentityDefinition, {
  getPluginInfo: async () => ({ name: driverName, vendorVersion: ORRERY_VERSION }),
  probe: async () => ({ ready: true }),
  getPluginCapabilities: async () => ({
    capabilities: [
      { service: { type: 'CONTROLLER_SERVICE' as const } },
      { service: { type: 'VOLUME_ACCESSIBILITY_CONSTRAINTS' as const } },
      { volumeExpansion: { type: 'ONLINE' as const } },
    ],
  }),
});

/** Serves CSI and registers with the kubelet; answers the driver's socket. */
export async function serveDriver(
  startup: Startup,
  {
    nodeName,
    kubeletFolder,
    simulated,
    capacity,
    sockets,
    localData,
    savePause,
  }: VolumeProvisionerConfig & { readonly sockets: PluginSockets; readonly savePause: SavePause },
  host: Host,
): Promise<string> {
  const folder = `${kubeletFolder}/plugins/${driverName}`;
  const endpoint = `${folder}/csi.sock`;
  const disk = simulated ? simulatedDisk({ nodeName, localData }, host.timers) : hostDisk(kubeletFolder, host);
  const size = await disk.sizeBytes();
  const store = new VolumeStore(nodeName, disk, host, capacity === undefined ? size : Number(bytesOf(capacity)));
  await store.load();
  const serve = async (socket: string, methods: PluginMethods) => {
    const server = await startup.open(
      () => sockets.serve(socket, methods),
      (opened) => opened.stop(),
    );
    host.death?.addEventListener('abort', () => void server.stop(), { once: true });
  };
  await serve(endpoint, {
    ...identity,
    ...serviceMethods(ControllerDefinition, guarded(controllerService(store), savePause)),
    ...serviceMethods(NodeDefinition, nodeService(store)),
  });
  await serve(
    `${kubeletFolder}/plugins_registry/${driverName}-reg.sock`,
    serviceMethods(RegistrationDefinition, {
      getInfo: async () => ({ type: 'CSIPlugin', name: driverName, endpoint, supportedVersions: ['1.0.0'] }),
      async notifyRegistrationStatus({ pluginRegistered, error }) {
        if (!pluginRegistered) host.logger.warn('the kubelet has refused the driver', { error });
        return {};
      },
    }),
  );
  return endpoint;
}

/** On a real node. They replace those of the same names. */
export async function createEmptyVolumes(
  volumes: readonly Stored[],
  { kubeletFolder }: VolumeProvisionerConfig,
  host: Host,
): Promise<void> {
  const disk = hostDisk(kubeletFolder, host);
  // It also creates the directory.
  await disk.sizeBytes();
  for (const volume of volumes) await disk.create(volume, undefined);
}

/** The same unary methods, none of which runs while volumes are being saved. */
function guarded<Methods extends object>(methods: Methods, pause: SavePause): Methods {
  const each = Object.entries(methods).map(([name, method]) => [
    name,
    (...args: unknown[]) => pause.guard(async () => method(...args)),
  ]);
  return Object.fromEntries(each);
}

function hostDisk(kubeletFolder: string, host: Host): HostVolumeDisk {
  return new HostVolumeDisk(`${kubeletFolder}/plugins/${driverName}/volumes`, host.processes ?? systemProcesses);
}
