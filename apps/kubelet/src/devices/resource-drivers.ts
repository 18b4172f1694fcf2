import { ResourceSlice } from '@orrery/api/objects';
import type { DynamicClient } from '@orrery/client';
import { type PluginSockets, type ServiceClient, serviceClient } from '@orrery/grpc/plugins';
import type { DRAPluginDefinition } from '@orrery/proto/dra';
import { type Host, holdTime, type Milliseconds, type Timer } from '@orrery/runtime';
import type { Plugin, PluginHandler } from '../plugins/plugin-watcher.ts';
import { DeviceHealthWatch, type HealthReport } from './device-health.ts';

/** The newest first. Both have the same messages. */
const services = ['v1.DRAPlugin', 'v1beta1.DRAPlugin'];
const healthService = 'v1alpha1.DRAResourceHealth';
const timeoutMs: Milliseconds = 45_000;
/** A driver that is being updated is back within this time. */
const absenceMax: Milliseconds = 30_000;

interface Instance {
  readonly client: ServiceClient<DRAPluginDefinition>;
  readonly health: DeviceHealthWatch;
  /** Ends its health stream. */
  readonly deregistered: AbortController;
}

/** The drivers of dynamic resources that run on the node. The ResourceSlices of one that stays away are deleted, so that no more pods come for it. */
export class ResourceDrivers implements PluginHandler {
  /** Called when the health of a device has changed. */
  healthChanged: (() => void) | undefined;
  private readonly instances = new Map<Plugin, Instance>();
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
    return this.instances.size === 0;
  }

  /** The instance that has registered last. */
  find(driver: string): ServiceClient<DRAPluginDefinition> | undefined {
    return this.instancesOf(driver).at(-1)?.client;
  }

  /** During a rolling update, the old instance's report counts until the new one has sent its own. */
  healthOf(driver: string, pool: string, device: string): HealthReport {
    const reports = this.instancesOf(driver).flatMap(({ health }) => health.of(pool, device) ?? []);
    return reports.at(-1) ?? { health: 'Unknown' };
  }

  async register(plugin: Plugin): Promise<void> {
    const { name, socket, signal, versions } = plugin;
    const service = services.find((known) => versions.includes(known));
    if (!service)
      throw new Error(`the driver ${name} offers ${versions.join(', ')}, the kubelet needs ${services.join(' or ')}`);
    const { timers } = this.host;
    const { DRAPluginDefinition: newest, DRAResourceHealthDefinition } = await holdTime(
      timers,
      import('@orrery/proto/dra'),
    );
    const definition = { ...newest, fullName: `k8s.io.kubelet.pkg.apis.dra.${service}` };
    const options = { sockets: this.sockets, socket, timers, timeoutMs, signal };
    const health = new DeviceHealthWatch(this.host, () => this.healthChanged?.());
    const deregistered = new AbortController();
    this.instances.set(plugin, { client: serviceClient(definition, options), health, deregistered });
    const watching = { ...options, signal: AbortSignal.any([signal, deregistered.signal]) };
    const healthClient = serviceClient({ ...DRAResourceHealthDefinition, fullName: healthService }, watching);
    void health.watch(name, healthClient, watching.signal);
  }

  async deregister(plugin: Plugin): Promise<void> {
    this.instances.get(plugin)?.deregistered.abort();
    this.instances.delete(plugin);
    this.withdrawLater(plugin.name);
  }

  stop(): void {
    this.stopped = true;
    for (const timer of this.withdrawals.values()) timer.cancel();
  }

  private instancesOf(driver: string): Instance[] {
    return [...this.instances].flatMap(([{ name }, instance]) => (name === driver ? instance : []));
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
