import { isExtendedResource } from '@orrery/api/objects';
import {
  describeGrpcError,
  GrpcCode,
  GrpcError,
  type PluginSockets,
  type ServiceClient,
  serviceClient,
} from '@orrery/grpc/plugins';
import type {
  ContainerAllocateResponse,
  Device,
  DevicePluginDefinition,
  DevicePluginOptions,
} from '@orrery/proto/device-plugin';
import { holdTime, type Milliseconds, sleepOrStop } from '@orrery/runtime';
import { ContainerConfigError } from '../environment/container-config-error.ts';
import { readRecord, writeRecord } from '../hardware/pod-records.ts';
import type { Stock } from '../hardware/stock.ts';
import type { Plugin, PluginHandler } from '../plugins/plugin-watcher.ts';
import type { NodeContext } from '../pod-workers/node-context.ts';

interface Connection {
  readonly client: ServiceClient<DevicePluginDefinition>;
  readonly options: DevicePluginOptions;
  readonly socket: string;
  readonly end: AbortController;
}

const version = 'v1beta1';
const timeoutMs: Milliseconds = 30_000;
/** How long the devices of a plugin that has gone stay in the node's capacity, as unhealthy ones. */
const absenceMax: Milliseconds = 300_000;

/** The node's device plugins, one a resource, and the devices that they list. They register at `device-plugins/kubelet.sock`, or as other plugins do. */
export class DevicePlugins implements PluginHandler {
  /** Called when devices have come, gone, or changed their health. */
  changed: (() => void) | undefined;
  /** Resources stay known, also across restarts: a pod must not start without its device because the plugin is away. */
  private readonly devices = new Map<string, readonly Device[]>();
  private readonly connections = new Map<string, Connection>();
  private readonly folder: string;
  private readonly recordFolder: string;
  private recording = Promise.resolve();
  private watch: { stop(): void } | undefined;
  private server: Promise<{ stop(): Promise<void> } | undefined> | undefined;
  private stopped = false;

  constructor(
    private readonly context: Pick<NodeContext, 'host' | 'state' | 'volumeDriver' | 'folders'>,
    private readonly sockets: PluginSockets,
  ) {
    this.folder = `${context.folders.root}/device-plugins`;
    this.recordFolder = `${context.folders.root}/device-resources`;
  }

  async start(): Promise<void> {
    const { volumeDriver } = this.context;
    for (const resource of (await readRecord<string[]>(volumeDriver, this.recordFolder)) ?? []) this.list(resource, []);
    this.watch = await this.sockets.watch(this.folder, () => void this.listen());
    this.context.host.death?.addEventListener('abort', () => this.watch?.stop(), { once: true });
    const stale = [...(await this.sockets.list(this.folder)).keys()];
    if (stale.length === 0 && this.devices.size === 0) return;
    await this.listen();
    // Plugins take the loss of their socket as the sign to register again.
    for (const socket of stale) if (!socket.endsWith('/kubelet.sock')) await volumeDriver.remove(socket);
  }

  /** A container with these mounts is about to start: it may be a plugin. */
  async expect(mounts: readonly { readonly hostPath: string }[]): Promise<void> {
    if (mounts.some(({ hostPath }) => hostPath.includes('/device-plugins'))) await this.listen();
  }

  async stop(): Promise<void> {
    this.stopped = true;
    for (const { end } of this.connections.values()) end.abort();
    this.watch?.stop();
    await (await this.server)?.stop();
  }

  async register({ name, socket, versions }: Pick<Plugin, 'name' | 'socket' | 'versions'>): Promise<void> {
    if (!versions.includes(version)) {
      throw new GrpcError(
        GrpcCode.unknown,
        `requested API version "${versions.join()}" is not supported by kubelet. Supported version is ["${version}"]`,
      );
    }
    if (!isExtendedResource(name)) throw new GrpcError(GrpcCode.unknown, `the ResourceName "${name}" is invalid`);
    const { DevicePluginDefinition: service } = await this.messages();
    const end = new AbortController();
    const client = serviceClient(service, {
      sockets: this.sockets,
      socket,
      timers: this.context.host.timers,
      timeoutMs,
      signal: end.signal,
    });
    const connection = { client, socket, end, options: await client.getDevicePluginOptions({}) };
    await this.remember(name);
    if (this.stopped) return;
    this.connections.get(name)?.end.abort();
    this.connections.set(name, connection);
    void this.follow(name, connection);
  }

  /** The end of its list tells that a plugin has gone. */
  deregister(): Promise<void> {
    return Promise.resolve();
  }

  /** The healthy devices. */
  stock(): Stock {
    const lotOf = ({ ID, topology }: Device) => ({
      id: ID,
      amount: 1,
      numaNodes: topology?.nodes.map((node) => Number(node.ID)) ?? [],
    });
    return new Map([...this.devices].map(([resource, devices]) => [resource, devices.filter(isHealthy).map(lotOf)]));
  }

  healthOf(resource: string, id: string): 'Healthy' | 'Unhealthy' | 'Unknown' {
    const device = this.devices.get(resource)?.find(({ ID }) => ID === id);
    if (!device) return 'Unknown';
    return isHealthy(device) ? 'Healthy' : 'Unhealthy';
  }

  async preferred(
    resource: string,
    availableDeviceIDs: string[],
    mustIncludeDeviceIDs: string[],
    allocationSize: number,
  ): Promise<string[]> {
    const connection = this.connections.get(resource);
    if (!connection?.options.getPreferredAllocationAvailable) return [];
    const containerRequests = [{ availableDeviceIDs, mustIncludeDeviceIDs, allocationSize }];
    return (
      (await connection.client.getPreferredAllocation({ containerRequests })).containerResponses[0]?.deviceIDs ?? []
    );
  }

  async allocate(resource: string, devicesIds: string[]): Promise<ContainerAllocateResponse> {
    const answer = await this.connections.get(resource)?.client.allocate({ containerRequests: [{ devicesIds }] });
    if (!answer?.containerResponses[0]) throw new Error(`no answer for the container from the plugin of ${resource}`);
    return answer.containerResponses[0];
  }

  /** Throws `ContainerConfigError`, also until the plugin has registered with this kubelet. */
  async preStart(resource: string, devicesIds: string[]): Promise<void> {
    const connection = this.connections.get(resource);
    if (!connection)
      throw new ContainerConfigError(`endpoint not found in cache for a registered resource: ${resource}`);
    if (!connection.options.preStartRequired) return;
    await connection.client.preStartContainer({ devicesIds }).catch((cause: unknown) => {
      throw new ContainerConfigError(
        `device plugin PreStartContainer rpc failed with err: ${describeGrpcError(cause)}`,
        { cause },
      );
    });
  }

  /** From the first sign of a plugin on: gRPC is too heavy to load on every node. */
  private async listen(): Promise<void> {
    if (this.stopped) return;
    const methods = {
      [`/${version}.Registration/Register`]: (request: Uint8Array) => this.answerRegistration(request),
    };
    this.server ??= Promise.resolve()
      .then(() => this.sockets.serve(`${this.folder}/kubelet.sock`, methods))
      .catch((error: unknown) => void this.context.host.logger.error('device plugins cannot register', { error }));
    await this.server;
  }

  private messages() {
    return holdTime(this.context.host.timers, import('@orrery/proto/device-plugin'));
  }

  private async *answerRegistration(bytes: Uint8Array): AsyncIterable<Uint8Array> {
    const { resourceName, endpoint, version: spoken } = (await this.messages()).RegisterRequest.decode(bytes);
    if (endpoint.split('/').includes('..'))
      throw new GrpcError(GrpcCode.unknown, `the endpoint "${endpoint}" is outside of the folder of device plugins`);
    await this.register({ name: resourceName, socket: `${this.folder}/${endpoint}`, versions: [spoken] });
    yield new Uint8Array();
  }

  private remember(resource: string): Promise<void> {
    if (!this.devices.has(resource)) this.list(resource, []);
    const write = () => writeRecord(this.context.volumeDriver, this.recordFolder, [...this.devices.keys()]);
    this.recording = this.recording.then(write, write);
    return this.recording;
  }

  private async follow(resource: string, { client, socket, end: { signal } }: Connection): Promise<void> {
    const { timers, logger } = this.context.host;
    try {
      for await (const { devices } of client.listAndWatch({})) this.list(resource, devices);
    } catch (error) {
      if (!signal.aborted) logger.warn('device plugin lost', { resource, socket, error });
    }
    if (signal.aborted) return;
    this.list(
      resource,
      (this.devices.get(resource) ?? []).map((device) => ({ ...device, health: 'Unhealthy' })),
    );
    await sleepOrStop(timers, absenceMax, signal);
    if (!signal.aborted) this.list(resource, []);
  }

  private list(resource: string, devices: readonly Device[]): void {
    this.devices.set(resource, [...new Map(devices.map((device) => [device.ID, device])).values()]);
    const counts = (lists: ReadonlyMap<string, readonly unknown[]>) =>
      Object.fromEntries([...lists].map(([name, { length }]) => [name, `${length}`]));
    this.context.state.devices = { capacity: counts(this.devices), allocatable: counts(this.stock()) };
    this.changed?.();
  }
}

function isHealthy({ health }: Device): boolean {
  return health === 'Healthy';
}
