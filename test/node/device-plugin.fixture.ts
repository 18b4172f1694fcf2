import { EventEmitter, once } from 'node:events';
import { type PluginSockets, serviceClient, serviceMethods } from '@orrery/grpc/plugins';
import { DevicePluginDefinition, RegistrationDefinition } from '@orrery/proto/device-plugin';

export const dongle = 'example.com/dongle';

/** A vendor's device plugin with the devices `a` and `b`, of which it prefers the last. A container gets `$DONGLES` and `/dev/dongle`. */
export class DonglePlugin {
  /** The devices of each container that was about to start. */
  readonly prepared: string[] = [];
  private readonly health = new Map([
    ['a', 'Healthy'],
    ['b', 'Healthy'],
  ]);
  private readonly changes = new EventEmitter();
  private server: { stop(): Promise<void> } | undefined;

  constructor(
    private readonly sockets: PluginSockets,
    private readonly kubeletFolder: string,
  ) {}

  async serve(): Promise<void> {
    const devices = [{ containerPath: '/dev/dongle', hostPath: '/dev/zero', permissions: 'r' }];
    const methods = serviceMethods(DevicePluginDefinition, {
      getDevicePluginOptions: async () => ({ preStartRequired: true, getPreferredAllocationAvailable: true }),
      listAndWatch: (_, signal) => this.lists(signal),
      getPreferredAllocation: async ({ containerRequests: [one] }) => ({
        containerResponses: [{ deviceIDs: one?.availableDeviceIDs.toReversed() }],
      }),
      allocate: async ({ containerRequests: [one] }) => ({
        containerResponses: [{ envs: { DONGLES: `${one?.devicesIds}` }, devices }],
      }),
      preStartContainer: async ({ devicesIds }) => {
        this.prepared.push(devicesIds.join());
        return {};
      },
    });
    this.server = await this.sockets.serve(`${this.kubeletFolder}/device-plugins/dongle.sock`, methods);
  }

  async register(resourceName = dongle): Promise<void> {
    const socket = `${this.kubeletFolder}/device-plugins/kubelet.sock`;
    const patient = {
      timers: { after: () => ({ cancel: () => undefined }) },
      timeoutMs: 0,
      signal: new AbortController().signal,
    };
    const kubelet = serviceClient(RegistrationDefinition, { sockets: this.sockets, socket, ...patient });
    await kubelet.register({ version: 'v1beta1', endpoint: 'dongle.sock', resourceName });
  }

  break(device: string): void {
    this.health.set(device, 'Unhealthy');
    this.changes.emit('change');
  }

  async stop(): Promise<void> {
    await this.server?.stop();
  }

  private async *lists(signal: AbortSignal) {
    for (;;) {
      yield { devices: [...this.health].map(([ID, health]) => ({ ID, health })) };
      await once(this.changes, 'change', { signal });
    }
  }
}
