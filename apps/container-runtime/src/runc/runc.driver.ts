import { mkdir, readdir, stat, writeFile } from 'node:fs/promises';
import { availableParallelism, hostname } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { CriError, namespaceModes } from '@orrery/cri';
import type { Fault } from '@orrery/proto/chaos';
import type * as cri from '@orrery/proto/cri';
import {
  type Host,
  type InterfaceCounters,
  inNetwork,
  type Milliseconds,
  rootlessHost,
  type StreamingProcesses,
  systemProcesses,
} from '@orrery/runtime';
import { OrderRefusedError, type Revert } from '@orrery/service';
import { Cni } from '../cni/cni.driver.ts';
import type { RuncDriverConfig } from '../container-runtime.config.ts';
import type { Images } from '../cri-service/images.ts';
import { allOrNone } from '../cri-service/pod-faults.ts';
import type { ContainerExit, ContainerRecord, CreatedContainer, SandboxRecord } from '../cri-service/records.ts';
import { nowNanoseconds } from '../cri-service/runtime-context.ts';
import type {
  ContainerPlan,
  ContainerUsage,
  ExecCommand,
  KnownRecords,
  PortIo,
  ProcessIo,
  RuntimeDriver,
} from '../cri-service/runtime-driver.ts';
import { exists } from '../files/exists.driver.ts';
import { ArchiveSource } from '../images/archive-source.driver.ts';
import { CachedSource } from '../images/cached-source.driver.ts';
import { ImageStore } from '../images/image-store.driver.ts';
import { RegistrySource } from '../images/registry-source.driver.ts';
import type { BinaryOrder } from '../mapped-images/lay-binary.driver.ts';
import { MappedContainers } from '../mapped-images/mapped-containers.driver.ts';
import { mustRun } from '../mounts/mounts.driver.ts';
import { relabelFor } from '../security/confinement.driver.ts';
import { withoutSelinuxOptions } from '../security/selinux-options.ts';
import { interfacesOf, removeEmptyCgroups } from './cgroups.driver.ts';
import { writeCheckpoint } from './checkpoint.driver.ts';
import { type BundleOrder, ContainerBundle, type Launch } from './container-bundle.driver.ts';
import { ContainerProcess, type Runc } from './container-process.driver.ts';
import { execInContainer } from './exec-process.driver.ts';
import { findLockedFlags } from './locked-flags.driver.ts';
import { findMachineLimits, type MachineLimits } from './machine-limits.driver.ts';
import { withNodeOptions } from './node-options.driver.ts';
import { ociResources } from './oci-spec.ts';
import { PodPorts } from './pod-ports.driver.ts';
import { findHandlers, findProgram } from './runtime-handlers.driver.ts';
import { SandboxNamespaces } from './sandbox-namespaces.driver.ts';
import { Turnstile } from './turnstile.ts';
import { UsageMeter } from './usage-meter.driver.ts';

/** Sandboxes and containers that start at once, for each processor: more would only take time from each other and from the services. */
const startsPerProcessor = 2;
/** After this time a start that hangs, say on a network plugin, no longer keeps the others waiting. */
const startPatience: Milliseconds = 5_000;

export async function createRuncDriver(config: RuncDriverConfig, host: Host): Promise<RuntimeDriver> {
  if (process.geteuid?.() !== 0) throw new CriError('unavailable', 'real containers need root');
  const processes = host.processes ?? systemProcesses;
  const [{ exitCode, stdout }, limits] = await Promise.all([
    processes.run(config.runcPath, ['--version']),
    findMachineLimits(processes, host.logger),
  ]);
  if (exitCode !== 0) throw new CriError('unavailable', `${config.runcPath} --version failed`);
  const version = /version\s+(\S+)/.exec(stdout)?.[1] ?? 'unknown';
  return new RuncDriver(await withNodeOptions(config, host.logger), host, processes, version, limits);
}

/** Real containers: an OCI runtime, overlayfs, CNI and cgroups. Everything outlives this process. */
class RuncDriver implements RuntimeDriver {
  readonly runtimeName = 'orrery';
  readonly durable = true;
  readonly images: Images;
  private readonly store: ImageStore;
  private readonly mapped: MappedContainers;
  private readonly runc: Runc;
  private readonly cni: Cni;
  private readonly namespaces: SandboxNamespaces;
  private readonly ports = new PodPorts();
  private readonly running = new Map<string, ContainerProcess>();
  private readonly starts: Turnstile;
  private readonly meters = new WeakMap<ContainerRecord, UsageMeter>();
  private readonly sandboxIds = new Set<string>();
  private runtimes = new Map<string, Runc>();
  private nodeHostname: string | undefined;

  constructor(
    private readonly config: RuncDriverConfig,
    private readonly host: Host,
    private readonly processes: StreamingProcesses,
    readonly runtimeVersion: string,
    private readonly limits: MachineLimits,
  ) {
    const { folder } = config;
    const archives = new ArchiveSource(config.archivesFolder);
    const registry = new RegistrySource(config.registries ?? {}, process.env, config.nodeNamespaces?.network);
    const cache = rootlessHost()?.imageCache;
    const source = cache ? new CachedSource(registry, cache, host.logger) : registry;
    this.store = new ImageStore(join(folder, 'images'), archives, source, host, processes, config.layersFolder);
    this.mapped = new MappedContainers(this.store, config.localPods);
    this.images = this.mapped.images;
    this.runc = { path: config.runcPath, stateFolder: join(folder, 'runc') };
    this.cni = new Cni(
      { ...config.cni, stateFolder: join(folder, 'cni'), nodeNetwork: config.nodeNamespaces?.network },
      processes,
      host,
    );
    this.starts = new Turnstile(availableParallelism() * startsPerProcessor, startPatience, host.timers);
    this.namespaces = new SandboxNamespaces(join(folder, 'sandboxes'), processes);
  }

  get handlers(): cri.RuntimeHandler[] {
    const { recursiveReadOnlyMounts, userNamespaces } = this.limits;
    return [...this.runtimes.keys()].map((name) => ({ name, features: { recursiveReadOnlyMounts, userNamespaces } }));
  }

  async start({ sandboxes, containers }: KnownRecords): Promise<void> {
    await mkdir(this.runc.stateFolder, { recursive: true });
    this.runtimes = await findHandlers(this.runc, this.config, this.processes);
    for (const id of sandboxes.keys()) this.sandboxIds.add(id);
    for (const { id, imageId, mountedImageIds = [] } of containers.values())
      this.store.hold(id, imageId, ...mountedImageIds);
    await this.store.start();
    for (const id of await readdir(this.folderOf('')).catch(() => []))
      if (!containers.has(id) && !sandboxes.has(id)) await this.removeContainer({ id });
    for (const sandbox of sandboxes.values()) {
      const { network } = this.namespaces.pathsOf(sandbox);
      if (network !== undefined && sandbox.config.portMappings.length > 0 && (await this.namespaces.isAlive(sandbox)))
        await this.cni.resume(sandbox, network);
    }
  }

  async stop(): Promise<void> {
    await this.ports.stop();
    await this.cni.stop();
    for (const container of this.running.values()) container.close();
  }

  networkProblem(): Promise<string | undefined> {
    return this.cni.problem();
  }

  /** The network agent writes it into the CNI configuration. */
  setPodCidr(): void {}

  createSandbox(sandbox: SandboxRecord): Promise<{ ips: readonly string[] }> {
    return this.starts.pass(() => this.createSandboxNow(sandbox));
  }

  private async createSandboxNow(sandbox: SandboxRecord): Promise<{ ips: readonly string[] }> {
    this.sandboxIds.add(sandbox.id);
    try {
      await this.namespaces.create(sandbox, await this.hostnameOf(sandbox));
      const { network } = this.namespaces.pathsOf(sandbox);
      const ips = network === undefined ? [] : await this.cni.attach(sandbox, network);
      await this.namespaces.nameAddress(sandbox, ips[0]);
      if (sharesProcesses(sandbox)) await this.startPause(sandbox);
      return { ips };
    } catch (error) {
      await this.removeSandbox(sandbox);
      throw error;
    }
  }

  async isSandboxAlive(sandbox: SandboxRecord): Promise<boolean> {
    if (sharesProcesses(sandbox) && !(await (await this.processOf({ id: sandbox.id })).shimLives())) return false;
    return this.namespaces.isAlive(sandbox);
  }

  async stopSandbox(sandbox: SandboxRecord): Promise<void> {
    await this.ports.release(sandbox.id);
    if (sharesProcesses(sandbox)) await this.stopPause(sandbox);
    const { network } = this.namespaces.pathsOf(sandbox);
    if (network !== undefined) await this.cni.detach(sandbox, (await this.namespaces.isAlive(sandbox)) ? network : '');
    await this.namespaces.release(sandbox);
  }

  async removeSandbox(sandbox: SandboxRecord): Promise<void> {
    await this.stopSandbox(sandbox);
    await this.namespaces.remove(sandbox);
    this.sandboxIds.delete(sandbox.id);
    const cgroup = this.cgroupParent(sandbox);
    // Cgroups elsewhere are another kubelet's. Parents stay while a pod may be about to start below them.
    if (this.limits.hasCgroups && cgroup.startsWith(`${this.config.cgroupParent}/`))
      await removeEmptyCgroups(cgroup, this.limits.cgroupVersion, () => this.sandboxIds.size === 0);
  }

  async createContainer(plan: ContainerPlan, sandbox: SandboxRecord): Promise<CreatedContainer> {
    try {
      const { image, config, layers, binary } = await this.mapped.contentOf(plan, sandbox, this.folderOf(plan.id));
      const mountedLayers = new Map<cri.Mount, readonly string[]>();
      const mountedImageIds: string[] = [];
      for (const mount of plan.config.mounts) {
        if (!mount.image?.image) continue;
        const mounted = await this.store.unpacked(mount.image.image, plan.id);
        mountedLayers.set(mount, mounted.layers);
        mountedImageIds.push(mounted.image.id);
      }
      const content = { image: config, layers, mountedLayers };
      const user = binary?.build.mapping.supervise
        ? await this.createBundle(await this.supervise(plan, sandbox, binary), sandbox, content)
        : await this.createBundle(plan, sandbox, { ...content, binary });
      return {
        imageId: image.id,
        imageRef: image.repoDigests[0] ?? image.id,
        mountedImageIds,
        stopSignal: config.config?.StopSignal || 'SIGTERM',
        user,
      };
    } catch (error) {
      await this.removeContainer(plan);
      throw error;
    }
  }

  async interruptedStart({ id }: ContainerRecord): Promise<bigint | undefined> {
    return (await stat(join(this.folderOf(id), 'shim'), { bigint: true }).catch(() => undefined))?.mtimeNs;
  }

  async startContainer(container: ContainerRecord): Promise<{ startedAt: bigint }> {
    const running = await this.processOf(container);
    await this.starts.pass(() => running.start());
    this.running.set(container.id, running);
    this.config.localPods?.inImages.supervisedOf(container.id)?.handOver();
    return { startedAt: nowNanoseconds(this.host) };
  }

  async waitContainer(container: ContainerRecord): Promise<ContainerExit> {
    const running = this.running.get(container.id) ?? (await this.processOf(container));
    this.running.set(container.id, running);
    try {
      return await running.wait();
    } finally {
      this.running.delete(container.id);
      this.config.localPods?.inImages.noteExit(container.id);
      await this.config.localPods?.inImages.supervisedOf(container.id)?.close();
    }
  }

  async signalContainer(container: ContainerRecord, signal: string): Promise<void> {
    await (this.running.get(container.id) ?? (await this.processOf(container))).signal(signal);
  }

  async removeContainer({ id }: Pick<ContainerRecord, 'id'>): Promise<void> {
    await this.config.localPods?.inImages.supervisedOf(id)?.close();
    const bundle = this.bundleOf(id);
    const { runc } = await this.launchOf(id);
    // The end of a container has deleted it already.
    if (await exists(join(runc.stateFolder, id))) {
      await this.processes.run(runc.path, ['--root', runc.stateFolder, 'delete', '--force', id]);
      await removeEmptyCgroups(await bundle.cgroup(), this.limits.cgroupVersion);
    }
    await bundle.remove();
    this.config.localPods?.inImages.remove(id);
    await this.store.release(id);
  }

  async updateContainerResources(
    { id, lifecycle }: ContainerRecord,
    resources: cri.LinuxContainerResources,
  ): Promise<void> {
    if (!this.limits.hasCgroups) return;
    const { memory, cpu, unified } = ociResources(resources, this.limits);
    if (lifecycle.phase === 'created') return this.bundleOf(id).changeResources({ memory, cpu, unified });
    const path = join(this.folderOf(id), 'resources.json');
    await writeFile(path, JSON.stringify({ memory, cpu, unified }));
    const { runc } = await this.launchOf(id);
    await mustRun(this.processes, runc.path, ['--root', runc.stateFolder, 'update', '--resources', path, id]);
  }

  async reopenContainerLog(container: ContainerRecord): Promise<void> {
    await this.running.get(container.id)?.reopenLog();
  }

  async checkpointContainer(container: ContainerRecord, location: string, signal: AbortSignal): Promise<void> {
    const { runc } = await this.launchOf(container.id);
    await writeCheckpoint(runc, this.processes, { container, folder: this.folderOf(container.id), location }, signal);
  }

  async containerUsage(container: ContainerRecord): Promise<ContainerUsage> {
    const meter =
      this.meters.get(container) ??
      new UsageMeter(this.bundleOf(container.id), this.limits.cgroupVersion, this.host.clock);
    this.meters.set(container, meter);
    return meter.read();
  }

  async networkUsage({ id }: ContainerRecord): Promise<readonly InterfaceCounters[]> {
    const pid = await this.running.get(id)?.pid();
    return pid ? interfacesOf(pid) : [];
  }

  async injectFault(fault: Fault, sandbox: SandboxRecord, containers: readonly ContainerRecord[]): Promise<Revert> {
    const { injectIntoNetwork, stressContainer } = await import('../pod-faults/fault-processes.driver.ts');
    const stress = async ({ id }: ContainerRecord): Promise<Revert> => {
      if (!this.limits.hasCgroups) throw new OrderRefusedError(`a ${fault.kind} fault needs a delegated cgroup v2`);
      const [cgroup, pid] = await Promise.all([this.bundleOf(id).cgroup(), this.running.get(id)?.pid()]);
      if (!pid) return () => undefined;
      return stressContainer(this.processes, fault, { cgroup, cgroupVersion: this.limits.cgroupVersion, pid });
    };
    if (fault.kind === 'cpu' || fault.kind === 'memory') return allOrNone(containers.map(stress));
    const { network } = this.namespaces.pathsOf(sandbox);
    if (network === undefined) throw new OrderRefusedError(`${sandbox.config.metadata?.name} uses the host's network`);
    return injectIntoNetwork(this.processes, fault, inNetwork(network), sandbox.ips);
  }

  async exec(container: ContainerRecord, command: ExecCommand, io: ProcessIo, signal: AbortSignal): Promise<number> {
    const options = {
      containerId: container.id,
      folder: this.folderOf(container.id),
      name: this.host.ids.suffix(10),
      command,
    };
    return execInContainer((await this.launchOf(container.id)).runc, this.processes, options, io, signal);
  }

  async attach(container: ContainerRecord, io: ProcessIo, signal: AbortSignal): Promise<void> {
    await this.running.get(container.id)?.attach(io, signal);
  }

  portForward(sandbox: SandboxRecord, port: number, io: PortIo, signal: AbortSignal): Promise<void> {
    const { network } = { ...this.config.nodeNamespaces, ...this.namespaces.pathsOf(sandbox) };
    return this.ports.forward(sandbox.id, network, port, io, signal);
  }

  private async createBundle(
    plan: ContainerPlan,
    sandbox: SandboxRecord,
    content: Pick<BundleOrder, 'image' | 'layers' | 'mountedLayers' | 'binary'>,
  ) {
    const runc = this.runtimes.get(sandbox.runtimeHandler);
    if (!runc) throw new CriError('unknown', `no runtime for "${sandbox.runtimeHandler}" is configured`);
    const container = this.config.enableSelinux ? plan : { ...plan, config: withoutSelinuxOptions(plan.config) };
    const podFiles = this.namespaces.podFiles(sandbox);
    const ownFiles = Object.values(podFiles).filter((path) => dirname(path) === this.namespaces.folderOf(sandbox.id));
    await relabelFor(container.config.linux?.securityContext, ownFiles, this.processes);
    return this.bundleOf(container.id).create({
      ...content,
      container,
      sandbox,
      runc,
      namespaces: { ...this.namespaces.pathsOf(sandbox), ...(await this.joinedPids(container, sandbox)) },
      nodeNamespaces: this.config.nodeNamespaces,
      nodeHostname: await this.hostnameOf(sandbox),
      podFiles,
      lockedFlags: await findLockedFlags({ container, sandbox, podFiles }, this.config.cdiFolders),
      cgroupsPath: this.limits.hasCgroups ? join(this.cgroupParent(sandbox), container.id) : '',
      cdiFolders: this.config.cdiFolders,
      limits: this.limits,
    });
  }

  /** Returns the container that runs in the binary's place. */
  private async supervise(plan: ContainerPlan, sandbox: SandboxRecord, { build }: BinaryOrder): Promise<ContainerPlan> {
    const { idleContainer } = await import('./pause-container.ts');
    const pod = { sandbox, namespaces: this.namespaces.pathsOf(sandbox), podFiles: this.namespaces.podFiles(sandbox) };
    await this.config.localPods?.inImages.supervise({ plan, build, folder: this.folderOf(plan.id), ...pod });
    return idleContainer(plan, (await findProgram('busybox')) ?? '');
  }

  private async startPause(sandbox: SandboxRecord): Promise<void> {
    const { pauseContainer } = await import('./pause-container.ts');
    const plan = pauseContainer(sandbox, (await findProgram('busybox')) ?? '');
    const empty = join(this.folderOf(sandbox.id), 'layers', 'empty');
    await mkdir(empty, { recursive: true });
    await this.createBundle(plan, sandbox, {
      image: { rootfs: { type: 'layers', diff_ids: [] } },
      layers: [empty],
      mountedLayers: new Map(),
    });
    const pause = await this.processOf(plan);
    await pause.start().finally(() => pause.close());
  }

  private async stopPause({ id }: SandboxRecord): Promise<void> {
    const pause = await this.processOf({ id });
    if (await pause.shimLives()) {
      await pause.signal('SIGKILL');
      await pause.wait();
    }
    await this.removeContainer({ id });
  }

  private async processOf({
    id,
    logPath = '',
    config,
  }: Partial<ContainerPlan> & { id: string }): Promise<ContainerProcess> {
    const { tty = false, stdin = false, stdinOnce = false } = config ?? {};
    const { runc, wrapper } = await this.launchOf(id);
    const pids = config?.linux?.securityContext?.namespaceOptions?.pid ?? namespaceModes.container;
    const options = {
      id,
      folder: this.folderOf(id),
      logPath,
      tty,
      stdin,
      stdinOnce,
      wrapper,
      lacksCgroup: !this.limits.hasCgroups,
      sharesProcesses: pids !== namespaceModes.container,
    };
    return new ContainerProcess(options, runc, this.host, this.processes);
  }

  /** The process namespace of the pod or of another container, where the container has none of its own. */
  private async joinedPids({ config }: ContainerPlan, sandbox: SandboxRecord): Promise<{ pid?: string }> {
    const options = config.linux?.securityContext?.namespaceOptions;
    const ofPod = options?.pid === namespaceModes.pod && sharesProcesses(sandbox);
    if (!ofPod && options?.pid !== namespaceModes.target) return {};
    const id = ofPod ? sandbox.id : options.targetId;
    const target = ofPod ? await this.processOf({ id }) : this.running.get(id);
    if (!target || !(await target.shimLives()))
      throw new CriError('unknown', `target container "${id}" is not running`);
    return { pid: `/proc/${await target.pid()}/ns/pid` };
  }

  private async hostnameOf({ config }: SandboxRecord): Promise<string> {
    const uts = this.config.nodeNamespaces?.uts;
    if (config.hostname || !uts) return config.hostname || hostname();
    this.nodeHostname ??= (await mustRun(this.processes, 'nsenter', [`--uts=${uts}`, 'uname', '-n'])).trim();
    return this.nodeHostname;
  }

  private async launchOf(id: string): Promise<Launch> {
    const launch = (await this.bundleOf(id).launch()) ?? { runc: this.runc };
    // The runtime's directory may have been moved since the container started.
    const stateFolder = join(dirname(this.runc.stateFolder), basename(launch.runc.stateFolder));
    return { ...launch, runc: { ...launch.runc, stateFolder } };
  }

  private bundleOf(id: string): ContainerBundle {
    return new ContainerBundle(this.folderOf(id), this.processes);
  }

  private folderOf(id: string): string {
    return join(this.config.folder, 'containers', id);
  }

  private cgroupParent(sandbox: SandboxRecord): string {
    return (
      sandbox.config.linux?.cgroupParent ||
      `${this.config.cgroupParent}/pod${sandbox.config.metadata?.uid || sandbox.id}`
    );
  }
}

function sharesProcesses({ config }: SandboxRecord): boolean {
  return config.linux?.securityContext?.namespaceOptions?.pid === namespaceModes.pod;
}
