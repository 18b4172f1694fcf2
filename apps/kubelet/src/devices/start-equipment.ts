import type { DynamicClient } from '@orrery/client';
import type { PluginSockets } from '@orrery/grpc/plugins';
import type { Startup } from '@orrery/service';
import { NodeHardware } from '../hardware/node-hardware.ts';
import { type Machine, simulatedMachine } from '../node/machine.ts';
import type { NodeContext } from '../pod-workers/node-context.ts';
import { ClaimedDevices } from './claimed-devices.ts';
import { DevicePlugins } from './device-plugins.ts';
import { ResourceDrivers } from './resource-drivers.ts';

export interface EquipmentNeeds
  extends Pick<NodeContext, 'cri' | 'events' | 'folders' | 'host' | 'policy' | 'state' | 'volumeDriver'> {
  readonly api: DynamicClient;
  readonly nodeName: string;
  readonly machine: Machine;
  readonly sockets: PluginSockets;
}

export interface Equipment extends Pick<NodeContext, 'hardware' | 'claimedDevices'> {
  readonly plugins: DevicePlugins;
  readonly drivers: ResourceDrivers;
}

/** Starts the parts that give pods devices, CPUs and memory; they know what an earlier kubelet has given. */
export async function startEquipment(startup: Startup, needs: EquipmentNeeds): Promise<Equipment> {
  const { api, host, machine, nodeName, policy, sockets } = needs;
  const topology = policy.hardware.pinned.length > 0 ? await machine.topology?.() : undefined;
  const plugins = new DevicePlugins(needs, sockets);
  const drivers = new ResourceDrivers(api, sockets, host, nodeName);
  const hardware = new NodeHardware(needs, topology ?? [], plugins);
  const claimedDevices = new ClaimedDevices(needs, drivers, machine === simulatedMachine);
  await Promise.all([plugins, drivers, hardware, claimedDevices].map((part) => startup.run(part)));
  return { hardware, claimedDevices, plugins, drivers };
}
