import {
  type Annotations,
  readContainerScript,
  resumedContainer,
  resumedSandbox,
  simulatedRuntimeName,
} from '@orrery/api/simulation';
import { CriError, namespaceModes } from '@orrery/cri';
import type { Fault } from '@orrery/proto/chaos';
import type * as cri from '@orrery/proto/cri';
import { type Host, type InterfaceCounters, interned, noteChange } from '@orrery/runtime';
import type { Revert } from '@orrery/service';
import { execWritesFolders, ORRERY_VERSION } from '@orrery/service';
import type { ContainerExit, ContainerRecord, CreatedContainer, SandboxRecord } from '../cri-service/records.ts';
import type {
  ContainerPlan,
  ContainerUsage,
  ExecCommand,
  PortIo,
  ProcessIo,
  RuntimeDriver,
} from '../cri-service/runtime-driver.ts';
import { defaultHandlers, wellKnownRuntimes } from '../cri-service/runtime-handlers.ts';
import { ExecWrites } from './exec-writes.ts';
import { type HostFolder, pathOnDisk } from './host-folder.ts';
import { KeptFiles } from './kept-files.ts';
import { KeptView } from './kept-view.ts';
import { PodAddressPool } from './pod-address-pool.ts';
import { type NetworkParts, PodNetworkView } from './pod-network-view.ts';
import { SandboxOnNetwork } from './sandbox-on-network.ts';
import { SimulatedContainer } from './simulated-container.ts';
import { SimulatedFaults, usualMemoryBytes } from './simulated-faults.ts';
import { hostnameOf, type PodEffects, SimulatedFiles } from './simulated-files.ts';
import { serveHttp } from './simulated-http.ts';
import { SimulatedImages, simulatedUser } from './simulated-images.ts';
import { SimulatedLog } from './simulated-log.ts';
import { ConnectionRefusedError, responseOf } from './simulated-network.ts';
import { memoryProblem } from './start-problem.ts';

export interface SimulatedDriverOptions extends NetworkParts {
  /** Of this node; `undefined` until the control plane says it through CRI. */
  readonly podCidr: string | undefined;
  readonly nodeName?: string | undefined;
  /** Whether the node has an image without pulling it; none when absent. */
  readonly isPreloaded?: (image: string) => boolean;
  /** Where container logs go; nowhere when absent. */
  readonly logs: HostFolder | undefined;
  /** Where mounted files are read from; mounts are empty when absent. */
  readonly volumes: HostFolder | undefined;
}

/** A simulated node has every runtime that clusters commonly have. */
const handlers = [...defaultHandlers, ...wellKnownRuntimes, 'gvisor', 'kata', 'nvidia'].map((name) => ({
  name,
  features: { recursiveReadOnlyMounts: true, userNamespaces: true },
}));

/** Pods with scripted behaviour: no root, no images, no resource of the operating system. Nothing survives its process. */
export class SimulatedDriver implements RuntimeDriver {
  readonly runtimeName = simulatedRuntimeName;
  readonly runtimeVersion = ORRERY_VERSION;
  readonly durable = false;
  readonly handlers = handlers;
  readonly images: SimulatedImages;
  private readonly containers = new Map<string, SimulatedContainer>();
  private readonly containersOfSandbox = new Map<string, readonly string[]>();
  private readonly podEffects = new Map<string, PodEffects & { readonly execWrites: ExecWrites }>();
  private readonly faults = new SimulatedFaults();
  private readonly keptFiles: KeptFiles;
  private addresses: PodAddressPool | undefined;
  /** Beside the pool, which may not exist yet when they are taken. */
  private readonly resumedIps = new Set<string>();

  constructor(
    protected readonly host: Host,
    protected readonly options: SimulatedDriverOptions,
  ) {
    this.images = new SimulatedImages(host, options.isPreloaded);
    this.keptFiles = new KeptFiles(host, options.nodeName ?? '');
    if (options.podCidr) this.addresses = new PodAddressPool(options.podCidr);
  }

  async start(): Promise<void> {}

  /** The process ends, and with it everything that it pretended. */
  async stop(): Promise<void> {
    for (const container of this.containers.values()) container.signal('SIGKILL');
  }

  async networkProblem(): Promise<string | undefined> {
    return this.addresses ? undefined : 'no pod CIDR has been assigned to this node';
  }

  setPodCidr(podCidr: string): void {
    if (this.addresses?.podCidr !== podCidr) this.addresses = new PodAddressPool(podCidr);
  }

  /** Sandboxes on the host's network get an address as well: the simulated machine has none by which Services and probes could reach them. */
  async createSandbox(sandbox: SandboxRecord): Promise<{ ips: readonly string[] }> {
    const resumed = resumedSandbox(sandbox.config.annotations)?.ips;
    const problem = resumed ? undefined : memoryProblem(sandbox.config.linux?.resources);
    if (problem) throw new CriError('unknown', `failed to start sandbox: ${problem}`);
    const ips = resumed ?? this.newAddresses(sandbox);
    for (const ip of resumed ?? []) this.resumedIps.add(ip);
    if (ips[0] !== undefined) this.options.network.join(ips[0], new SandboxOnNetwork(sandbox, this.runningIn));
    return { ips };
  }

  private newAddresses(sandbox: SandboxRecord): readonly string[] {
    const mode = sandbox.config.linux?.securityContext?.namespaceOptions?.network ?? namespaceModes.pod;
    if (!this.addresses) {
      if (mode === namespaceModes.node) return [];
      throw new CriError('unknown', 'failed to setup network for sandbox: no pod CIDR has been assigned to this node');
    }
    return this.addresses.inEachFamily(this.addresses.take(this.isTaken));
  }

  async isSandboxAlive(): Promise<boolean> {
    return true;
  }

  async stopSandbox(sandbox: SandboxRecord): Promise<void> {
    if (sandbox.phase !== 'ready') return;
    for (const ip of sandbox.ips) {
      this.options.network.leave(ip);
      this.resumedIps.delete(ip);
      this.addresses?.giveBack(ip);
    }
  }

  async removeSandbox(sandbox: SandboxRecord): Promise<void> {
    this.containersOfSandbox.delete(sandbox.id);
    await this.podEffects.get(sandbox.id)?.execWrites.remove();
    this.podEffects.delete(sandbox.id);
  }

  async createContainer(
    plan: ContainerPlan,
    sandbox: SandboxRecord,
    podAnnotations = sandbox.config.annotations,
  ): Promise<CreatedContainer> {
    const reference = plan.config.image?.image ?? '';
    const resumed = resumedContainer(plan.config.annotations);
    const image = (await this.images.find(reference)) ?? (resumed && this.images.add(reference));
    if (!image) throw new CriError('notFound', `failed to get image from containerd "${reference}": not found`);
    const name = plan.config.metadata?.name ?? '';
    const script = readContainerScript(name, { ...podAnnotations, ...plan.config.annotations });
    const effects = this.podEffects.getOrInsertComputed(sandbox.id, () => ({
      hasUnknownWrites: false,
      execWrites: new ExecWrites(this.host, uidOf(sandbox)),
    }));
    if (resumed) await effects.execWrites.load();
    const files = new SimulatedFiles(
      plan.config,
      sandbox,
      this.options.volumes,
      effects,
      this.noteChange,
      new KeptView(this.keptFiles, plan.id),
    );
    const world = { hostname: hostnameOf(sandbox), files, network: this.networkOf(sandbox) };
    this.containers.set(
      plan.id,
      new SimulatedContainer(this.host, plan, script, world, this.openLog(plan.logPath), effects.execWrites),
    );
    this.containersOfSandbox.set(sandbox.id, (this.containersOfSandbox.get(sandbox.id) ?? []).concat(plan.id));
    const context = plan.config.linux?.securityContext;
    return {
      imageId: image.id,
      imageRef: resumed?.imageRef ?? image.repoDigests[0] ?? image.id,
      stopSignal: 'SIGTERM',
      user: {
        uid: Number(context?.runAsUser?.value ?? simulatedUser),
        gid: Number(context?.runAsGroup?.value ?? 0n),
        supplementalGroups: [
          ...new Set([context?.runAsGroup?.value ?? 0n, ...(context?.supplementalGroups ?? [])]),
        ].map(Number),
      },
    };
  }

  async statefulPods(sandboxes: readonly SandboxRecord[]): Promise<string[]> {
    const awaitingFiles = await this.host.disk.list(execWritesFolders.restored);
    return [...sandboxes.filter((one) => this.hasState(one)).map(uidOf), ...awaitingFiles];
  }

  private hasState({ id }: SandboxRecord): boolean {
    const containers = this.containersOfSandbox.get(id) ?? [];
    return this.podEffects.get(id)?.hasState === true || containers.some((one) => this.containers.get(one)?.hasState);
  }

  resumedId({ annotations }: cri.ContainerConfig): string | undefined {
    return resumedContainer(annotations)?.id;
  }

  async startContainer(container: ContainerRecord): Promise<{ startedAt: bigint; exit?: ContainerExit }> {
    const simulated = this.container(container);
    const resumed = resumedContainer(container.config.annotations);
    if (resumed?.exit) {
      await simulated.replay(resumed.startedAt, resumed.exit.finishedAt);
      const exit = { ...resumed.exit, finishedAt: BigInt(resumed.exit.finishedAt) * 1_000_000n };
      return { startedAt: BigInt(resumed.startedAt) * 1_000_000n, exit };
    }
    const exit = await simulated.start(resumed?.startedAt);
    this.limit(container);
    return { startedAt: simulated.startedAt, ...(exit && { exit }) };
  }

  waitContainer(container: ContainerRecord): Promise<ContainerExit> {
    return this.container(container).ended;
  }

  async signalContainer(container: ContainerRecord, signal: string): Promise<void> {
    this.container(container).signal(signal);
  }

  async removeContainer({ id }: Pick<ContainerRecord, 'id'>): Promise<void> {
    this.containers.delete(id);
    for (const [sandboxId, siblings] of this.containersOfSandbox) {
      if (siblings.includes(id))
        this.containersOfSandbox.set(
          sandboxId,
          siblings.filter((other) => other !== id),
        );
    }
  }

  async updateContainerResources(container: ContainerRecord, resources: cri.LinuxContainerResources): Promise<void> {
    this.limit({ id: container.id, resources });
  }

  updateSimulation(container: ContainerRecord, podAnnotations: Annotations): void {
    const { metadata, annotations } = container.config;
    const simulated = this.container(container);
    simulated.rescript(readContainerScript(metadata?.name ?? '', { ...podAnnotations, ...annotations }));
    this.limit(container);
  }

  async reopenContainerLog(container: ContainerRecord): Promise<void> {
    await this.container(container).reopenLog();
  }

  async containerUsage(container: ContainerRecord): Promise<ContainerUsage> {
    const simulated = this.container(container);
    const usual = Math.min(usualMemoryBytes, Number(container.resources?.memoryLimitInBytes || usualMemoryBytes));
    const { memoryBytes = usual } = this.faults.usageOf(container.id, simulated.script);
    const memory = simulated.running ? BigInt(memoryBytes) : 0n;
    return {
      cpuNanoseconds: simulated.running ? BigInt(simulated.cpuNanoseconds) : 0n,
      cpuNanoCores: simulated.running ? BigInt(simulated.cpuNanoCores) : 0n,
      memoryWorkingSetBytes: memory,
      memoryUsageBytes: memory,
      memoryRssBytes: memory,
      writableLayer: { bytes: simulated.script.diskBytes, inodes: 1 },
      pageFaults: simulated.running ? memory / 4096n : 0n,
      majorPageFaults: 0n,
      processes: simulated.running ? simulated.script.processes : 0,
    };
  }

  /** A kilobyte each way in every second since the start. */
  async networkUsage(container: ContainerRecord): Promise<readonly InterfaceCounters[]> {
    const ranMs = this.host.clock.now() - Number(this.container(container).startedAt / 1_000_000n);
    const bytes = BigInt(Math.max(0, Math.floor(ranMs)));
    const packets = { received: bytes / 1000n, receiveDrops: 0n, sent: bytes / 1000n, sendDrops: 0n };
    return [{ name: 'eth0', receivedBytes: bytes, receiveErrors: 0n, sentBytes: bytes, sendErrors: 0n, packets }];
  }

  async injectFault(fault: Fault, sandbox: SandboxRecord, containers: readonly ContainerRecord[]): Promise<Revert> {
    if (fault.kind !== 'cpu' && fault.kind !== 'memory') return this.faults.add(fault, [sandbox.id]);
    const revert = this.faults.add(
      fault,
      containers.map(({ id }) => id),
    );
    for (const container of containers) this.limit(container);
    return async () => {
      await revert();
      for (const container of containers) if (this.containers.has(container.id)) this.limit(container);
    };
  }

  async exec(container: ContainerRecord, command: ExecCommand, io: ProcessIo, signal: AbortSignal): Promise<number> {
    const simulated = this.container(container);
    const [program, port, path, host] = command.argv;
    if (program !== 'simulated-probe') return simulated.exec(command, io, signal);
    // How a kubelet in another process probes: see "simulated-probe" in the README.
    const { network } = simulated.world();
    const pod = await network.podAt(host ?? network.ip);
    if (!pod?.answers()) return 1;
    if (!path) return 0;
    const { status, body } = responseOf(pod, { method: 'GET', port: Number(port), path });
    await io.stdout?.(new TextEncoder().encode(host === undefined ? `${status}` : `${status}\n${body}`));
    return 0;
  }

  attach(container: Pick<ContainerRecord, 'id'>, io: ProcessIo, signal: AbortSignal): Promise<void> {
    return this.container(container).attach(io, signal);
  }

  async portForward(sandbox: SandboxRecord, port: number, io: PortIo): Promise<void> {
    const pod = this.options.network.find(sandbox.ips[0] ?? '');
    if (!pod?.answers()) throw new ConnectionRefusedError('127.0.0.1', port);
    await serveHttp(pod, port, io);
  }

  private limit({ id, resources }: Pick<ContainerRecord, 'id' | 'resources'>): void {
    const simulated = this.container({ id });
    simulated.limit(resources, this.faults.usageOf(id, simulated.script));
  }

  private networkOf(sandbox: SandboxRecord): PodNetworkView {
    const { namespace = '', name = '' } = sandbox.config.metadata ?? {};
    return new PodNetworkView(
      this.options,
      { hostname: hostnameOf(sandbox), namespace, name, ip: sandbox.ips[0] ?? '', sandboxId: sandbox.id },
      this.faults,
    );
  }

  /** A probe may read what a script writes, also its own. */
  private readonly noteChange = (): void => noteChange(this.host.timers);

  /** An imported pod may have an address from another node's CIDR. */
  private readonly isTaken = (ip: string): boolean => this.resumedIps.has(ip) || !!this.options.network.find(ip);

  /** As the network sees them. */
  protected readonly runningIn = (sandboxId: string): SimulatedContainer[] =>
    (this.faults.has(sandboxId, 'cut') ? [] : (this.containersOfSandbox.get(sandboxId) ?? []))
      .flatMap((id) => this.containers.get(id) ?? [])
      .filter((container) => container.running && !this.host.death?.aborted);

  protected container({ id }: Pick<ContainerRecord, 'id'>): SimulatedContainer {
    const container = this.containers.get(id);
    if (!container) throw new CriError('notFound', `container "${id}" is not simulated here: not found`);
    return container;
  }

  protected openLog(logPath: string): SimulatedLog | undefined {
    const { logs } = this.options;
    const path = logs && pathOnDisk(logs, logPath);
    return path === undefined
      ? undefined
      : new SimulatedLog(logs?.disk as HostFolder['disk'], interned(path), this.host.clock, this.host.logger);
  }
}

function uidOf({ config }: SandboxRecord): string {
  return config.metadata?.uid ?? '';
}
