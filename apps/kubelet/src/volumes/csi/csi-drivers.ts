import { CSIDriver } from '@orrery/api/objects';
import { type ServiceClient, serviceClient } from '@orrery/grpc/plugins';
import { NodeDefinition, type NodeServiceCapability_RPC_Type } from '@orrery/proto/csi';
import { invariant, type Milliseconds, Turns } from '@orrery/runtime';
import type { Plugin } from '../../plugins/plugin-watcher.ts';
import { waitAtMost } from '../../timing/wait-at-most.ts';
import { keepTrying } from '../keep-trying.ts';
import { VolumeError } from '../volume-error.ts';
import type { VolumeTools } from '../volume-plugin.ts';
import { announceDriver } from './announce-driver.ts';

/** A driver that has just answered. */
export interface CsiDriver {
  readonly node: ServiceClient<NodeDefinition>;
  can(capability: NodeServiceCapability_RPC_Type): boolean;
  /** A path below the kubelet's folder as the driver sees it. */
  sees(path: string): string;
}

const timeoutMs: Milliseconds = 120_000;
/** How often a driver whose limit of volumes is not to be renewed has its CSIDriver read again. */
const lookAgainSeconds = 60;
/** After the kubelet's start, a driver that is running registers within this time. */
const registrationMs = 2_000;

/** The CSI drivers of a node, and what the API knows of them. */
export class CsiDrivers {
  /** Of two with one name the later counts. */
  private plugins: readonly Plugin[] = [];
  private readonly turns = new Turns();
  private nextRegistration = Promise.withResolvers<void>();
  private readonly startedAt: number;

  constructor(private readonly tools: VolumeTools) {
    this.startedAt = tools.host.clock.monotonic();
  }

  async register(plugin: Plugin): Promise<void> {
    const { name, versions, signal } = plugin;
    if (!versions.some((version) => /^v?1\./.test(version))) {
      throw new VolumeError(`CSI driver ${name} speaks the versions [${versions.join(' ')}], and the node only 1.x`);
    }
    this.plugins = [...this.plugins, plugin];
    try {
      await this.announce(name);
    } catch (error) {
      this.deregister(plugin);
      throw error;
    }
    this.nextRegistration.resolve();
    this.nextRegistration = Promise.withResolvers();
    keepTrying({ ...this.tools, signal }, { driver: name }, () => this.renewLimit(plugin));
  }

  deregister(plugin: Plugin): void {
    this.plugins = this.plugins.filter((other) => other !== plugin);
    this.announceAgain([plugin]);
  }

  announceAgain(plugins = this.plugins): void {
    for (const { name } of plugins) keepTrying(this.tools, { driver: name }, () => this.announce(name));
  }

  /** `signal` ends its calls. */
  async reach(name: string, signal = this.tools.signal): Promise<CsiDriver> {
    const { driver, host } = this.tools;
    const left = this.startedAt + registrationMs - host.clock.monotonic();
    // Each restore of volumes would otherwise begin with a FailedMount and a backoff.
    if (driver.mounter && left > 0 && !this.named(name))
      await waitAtMost(host.timers, left, this.nextRegistration.promise, signal);
    const plugin = this.named(name);
    if (plugin === undefined)
      throw new VolumeError(`kubernetes.io/csi: driver name ${name} not found in the list of registered CSI drivers`);
    const node = this.clientOf(plugin, signal);
    const { capabilities } = await node.nodeGetCapabilities({});
    return {
      node,
      can: (capability) => capabilities.some(({ rpc }) => rpc?.type === capability),
      sees: (path) => plugin.kubeletFolder + path.slice(this.tools.folders.root.length),
    };
  }

  async specOf(name: string): Promise<CSIDriver['spec'] | undefined> {
    return (await this.tools.api.get(CSIDriver, { namespace: '', name }))?.spec;
  }

  private async announce(name: string): Promise<void> {
    const plugin = this.named(name);
    const info = plugin && (await this.clientOf(plugin, this.tools.signal).nodeGetInfo({}));
    // All drivers share the two objects. A plugin that has come or gone meanwhile has its own turn.
    await this.turns.take('node', async () => this.named(name) === plugin && announceDriver(this.tools, name, info));
  }

  private async renewLimit(plugin: Plugin): Promise<void> {
    while (this.plugins.includes(plugin)) {
      const seconds = (await this.specOf(plugin.name))?.nodeAllocatableUpdatePeriodSeconds;
      const period = (seconds ?? lookAgainSeconds) * 1000;
      await this.tools.host.timers.sleep(period, plugin.signal, this.tools.driver.mounter && { period });
      if (seconds !== undefined) await this.announce(plugin.name);
    }
  }

  private named(name: string): Plugin | undefined {
    return this.plugins.findLast((plugin) => plugin.name === name);
  }

  private clientOf(plugin: Plugin, caller: AbortSignal): ServiceClient<NodeDefinition> {
    const { driver, host } = this.tools;
    invariant(driver.sockets !== undefined, 'a plugin has registered on a node without sockets');
    const signal = AbortSignal.any([caller, plugin.signal]);
    return serviceClient(NodeDefinition, {
      sockets: driver.sockets,
      socket: plugin.socket,
      timers: host.timers,
      timeoutMs,
      signal,
    });
  }
}
