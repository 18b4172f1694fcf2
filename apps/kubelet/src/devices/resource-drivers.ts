import { ResourceSlice } from '@orrery/api/objects';
import type { DynamicClient } from '@orrery/client';
import { type PluginSockets, type ServiceClient, serviceClient } from '@orrery/grpc/plugins';
import type { DRAPluginDefinition } from '@orrery/proto/dra';
import { type Host, holdTime, type Milliseconds, type Timer } from '@orrery/runtime';
import type { Plugin, PluginHandler } from '../plugins/plugin-watcher.ts';

/** The newest first. Both have the same messages. */
const services = ['v1.DRAPlugin', 'v1beta1.DRAPlugin'];
const timeoutMs: Milliseconds = 45_000;
/** A driver that is being updated is back within this time. */
const absenceMax: Milliseconds = 30_000;

/** The drivers of dynamic resources that run on the node. The ResourceSlices of one that stays away are deleted, so that no more pods come for it. */
export class ResourceDrivers implements PluginHandler {
  private readonly clients = new Map<Plugin, ServiceClient<DRAPluginDefinition>>();
  /** By driver. */
  private readonly withdrawals = new Map<string, Timer>();
  private stopped = false;

  constructor(
    private readonly api: DynamicClient,
    private readonly sockets: PluginSockets,
    private readonly host: Host,
    private readonly nodeName: string,
  ) {}

  get isEmpty(): boolean {
    return this.clients.size === 0;
  }

  /** The instance that has registered last. */
  find(driver: string): ServiceClient<DRAPluginDefinition> | undefined {
    return [...this.clients].findLast(([{ name }]) => name === driver)?.[1];
  }

  async register(plugin: Plugin): Promise<void> {
    const { name, socket, signal, versions } = plugin;
    const service = services.find((known) => versions.includes(known));
    if (!service)
      throw new Error(`the driver ${name} offers ${versions.join(', ')}, the kubelet needs ${services.join(' or ')}`);
    const { timers } = this.host;
    const { DRAPluginDefinition: newest } = await holdTime(timers, import('@orrery/proto/dra'));
    const definition = { ...newest, fullName: `k8s.io.kubelet.pkg.apis.dra.${service}` };
    this.clients.set(plugin, serviceClient(definition, { sockets: this.sockets, socket, timers, timeoutMs, signal }));
  }

  async deregister(plugin: Plugin): Promise<void> {
    this.clients.delete(plugin);
    this.withdrawLater(plugin.name);
  }

  stop(): void {
    this.stopped = true;
    for (const timer of this.withdrawals.values()) timer.cancel();
  }

  private withdrawLater(driver: string): void {
    this.withdrawals.get(driver)?.cancel();
    if (!this.stopped)
      this.withdrawals.set(
        driver,
        this.host.timers.after(absenceMax, () => void this.withdraw(driver)),
      );
  }

  private async withdraw(driver: string): Promise<void> {
    this.withdrawals.delete(driver);
    if (this.find(driver)) return;
    try {
      await this.api.deleteCollection(ResourceSlice, {
        fieldSelector: `spec.nodeName=${this.nodeName},spec.driver=${driver}`,
      });
    } catch (error) {
      this.host.logger.warn('resource slices not deleted', { driver, error });
      this.withdrawLater(driver);
    }
  }
}
