import { EventEmitter, on } from 'node:events';
import { DeviceClass, ResourceSlice } from '@orrery/api/objects';
import { clusterLayout } from '@orrery/cluster';
import { serviceMethods } from '@orrery/grpc/plugins';
import { type Claim, type DeviceHealth, DRAPluginDefinition, DRAResourceHealthDefinition } from '@orrery/proto/dra';
import { RegistrationDefinition } from '@orrery/proto/plugin-registration';
import type { TestCluster } from '@orrery/testing';

const driver = 'gpu.example.com';
const device = { poolName: 'node-1', deviceName: 'gpu' };

/** A DRA driver on `node-1` with one device, of the class `gpu`. */
export class GpuDriver {
  /** Uids of claims. */
  readonly prepared = new Set<string>();
  /** What the driver responds instead of doing the work; empty: nothing fails. */
  readonly errors = { prepare: '', unprepare: '' };
  private readonly reports = new EventEmitter();

  async install(cluster: TestCluster): Promise<{ stop(): Promise<void> }> {
    const folder = clusterLayout('/orrery').node('node-1').pods;
    const server = await cluster.pluginSockets('node-1').serve(`${folder}/plugins_registry/gpu.sock`, {
      ...serviceMethods(RegistrationDefinition, {
        getInfo: async () => ({ type: 'DRAPlugin', name: driver, supportedVersions: ['v1.DRAPlugin'] }),
        notifyRegistrationStatus: async () => ({}),
      }),
      ...serviceMethods(DRAPluginDefinition, {
        nodePrepareResources: async ({ claims }) => this.respond(claims, 'add', this.errors.prepare),
        nodeUnprepareResources: async ({ claims }) => this.respond(claims, 'delete', this.errors.unprepare),
      }),
      ...serviceMethods(
        { ...DRAResourceHealthDefinition, fullName: 'v1alpha1.DRAResourceHealth' },
        { nodeWatchResources: (_, signal) => this.stream(signal) },
      ),
    });
    const metadata = { name: 'gpu' };
    const pool = { name: 'node-1', generation: 1, resourceSliceCount: 1 };
    const spec = { driver, nodeName: 'node-1', pool, devices: [metadata] };
    await cluster.settle(cluster.api.create(DeviceClass, { metadata, spec: {} }));
    await cluster.settle(cluster.api.create(ResourceSlice, { metadata, spec }));
    await cluster.time.advance('1s');
    return server;
  }

  report(health: Partial<DeviceHealth>): void {
    this.reports.emit('health', { device, ...health });
  }

  breakHealthStream(): void {
    this.reports.emit('error', new Error('the monitor has crashed'));
  }

  private async *stream(signal: AbortSignal) {
    for await (const devices of on(this.reports, 'health', { signal })) yield { devices };
  }

  private respond(claims: Claim[], change: 'add' | 'delete', error: string) {
    for (const { uid } of error ? [] : claims) this.prepared[change](uid);
    return { claims: Object.fromEntries(claims.map(({ uid }) => [uid, { error, devices: [device] }])) };
  }
}
