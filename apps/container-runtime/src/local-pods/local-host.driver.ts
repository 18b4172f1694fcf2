import { randomUUID } from 'node:crypto';
import { mkdirSync, realpathSync } from 'node:fs';
import { hostname as hostnameOfHost } from 'node:os';
import { join } from 'node:path';
import { resumedContainer } from '@orrery/api/simulation';
import {
  BoundedMap,
  errorMessage,
  type Host,
  type Milliseconds,
  Reaper,
  removeTree,
  Turns,
  unlessAborted,
} from '@orrery/runtime';
import type { RunMode } from '@orrery/service';
import type { CreatedContainer, SandboxRecord } from '../cri-service/records.ts';
import type { ContainerPlan } from '../cri-service/runtime-driver.ts';
import type { LocalNetwork, NetworkedCluster } from '../local-network/local-network.ts';
import { NamespaceNetwork } from '../local-network/namespace-network.ts';
import { namespacesProblem } from '../local-network/namespaces-problem.driver.ts';
import { plainNetwork } from '../local-network/plain-network.ts';
import type { Build } from '../local-process/binary-watch.driver.ts';
import { ContainerFiles } from '../local-process/container-files.driver.ts';
import { normalizePath } from '../local-process/container-paths.ts';
import { createNamespaceLauncher } from '../local-process/namespace-launcher.driver.ts';
import { createPlainLauncher } from '../local-process/plain-launcher.driver.ts';
import type { ContainerSetup, ProcessLauncher } from '../local-process/process-launcher.ts';
import type { LocalMount } from '../local-volumes/local-volumes.ts';
import type { ShellWorld } from '../simulated/shell/shell-world.ts';
import { hostnameOf } from '../simulated/simulated-files.ts';
import type { SimulatedLog } from '../simulated/simulated-log.ts';
import { containerCommand } from './container-command.ts';
import { ContainerOutput } from './container-output.ts';
import { ImageMappingError } from './image-mappings.ts';
import { LocalContainer } from './local-container.ts';
import type { LocalPodsOptions } from './local-pods.ts';
import { LocalSandbox } from './local-sandbox.ts';
import { releaseLeases } from './release-leases.ts';

const releaseTimeout: Milliseconds = 2_000;
const lastBuildsMax = 10_000;

interface ContainerOrder {
  /** Of the node's runtime. */
  readonly host: Host;
  readonly plan: ContainerPlan;
  readonly sandbox: LocalSandbox;
  readonly build: Build;
  readonly mounts: readonly LocalMount[];
  readonly user: CreatedContainer['user'];
  /** What the shell would see if the container were simulated. */
  readonly world: ShellWorld;
  readonly log: SimulatedLog | undefined;
}

/** What a cluster's local pods have on the host, on all nodes. */
export class LocalHost {
  /** By each of their IPs. */
  readonly sandboxes = new Map<string, LocalSandbox>();
  /** By id, until the kubelet removes them. */
  readonly containers = new Map<string, LocalContainer>();
  private readonly network: LocalNetwork;
  private readonly reaper = new Reaper('', randomUUID());
  /** By IP, which a restarted runtime hands out again at once. */
  private readonly turns = new Turns();
  private readonly attached = new Set<LocalSandbox>();
  /** Unlike a sandbox, it outlasts a crash of the node. */
  private readonly lastBuilds = new BoundedMap<string, Build>(lastBuildsMax);
  private isStopped = false;
  private containerCount = 0;

  /** Picks the mode, and removes what a killed launcher has left. Throws `ImageMappingError`. */
  static async start(options: LocalPodsOptions, cluster: NetworkedCluster): Promise<LocalHost> {
    const { mode = 'auto' } = options;
    const problem = mode === 'plain' || options.isPrechecked ? undefined : (await namespacesProblem())?.message;
    if (problem && mode === 'namespaces') throw new ImageMappingError(`namespaces mode is not available: ${problem}`);
    await removePodFiles(options.directory);
    if (mode !== 'auto') return new LocalHost(options, mode, 'as requested', cluster);
    return new LocalHost(options, problem ? 'plain' : 'namespaces', problem ?? 'this host allows them', cluster);
  }

  private constructor(
    private readonly options: LocalPodsOptions,
    readonly mode: RunMode,
    readonly reason: string,
    cluster: NetworkedCluster,
  ) {
    const apiServer = () => this.options.apiServer;
    this.network = mode === 'namespaces' ? new NamespaceNetwork({ apiServer, cluster }) : plainNetwork;
  }

  attach(record: SandboxRecord): Promise<LocalSandbox> {
    return this.turns.take(record.ips[0] ?? '', async () => {
      if (this.isStopped) throw new Error('the cluster is stopping');
      const sandbox = new LocalSandbox(record, await this.network.attach(record));
      for (const ip of sandbox.ips) this.sandboxes.set(ip, sandbox);
      this.attached.add(sandbox);
      return sandbox;
    });
  }

  /** Also terminates what still runs in it. Twice is fine. */
  detach(sandbox: LocalSandbox): Promise<void> {
    return this.turns.take(sandbox.ips[0] ?? '', async () => {
      if (!this.attached.has(sandbox)) return;
      await Promise.all([...sandbox.containers.values()].map((container) => container.shutDown()));
      for (const ip of sandbox.ips) this.sandboxes.delete(ip);
      await sandbox.network.detach().finally(() => this.attached.delete(sandbox));
    });
  }

  createContainer(order: ContainerOrder): Promise<LocalContainer> {
    const { host, plan, sandbox, build } = order;
    return this.turns.take(sandbox.ips[0] ?? '', async () => {
      if (this.isStopped || !this.attached.has(sandbox)) throw new Error('the cluster is stopping');
      const { config } = plan;
      const name = config.metadata?.name ?? '';
      const isRebuilt = this.isRebuilt(order);
      const output = new ContainerOutput(order.log);
      await sandbox.containers.get(name)?.kill();
      if (isRebuilt) await this.releaseLeases(sandbox, output);
      if (config.tty) output.notify('a local binary gets no terminal');
      const setup = this.setUp(order, output);
      const world = { ...order.world, files: new ContainerFiles(setup) };
      const command = containerCommand(config, build.files, await isScript(config.command[0] ?? '', world));
      if (command.replaces) output.notify(`${build.argv.join(' ')} runs in place of ${command.replaces}`);
      const launcher = await this.createLauncher(setup, order);
      const parts = { ...command, config, sandbox, build, output, world, launcher, hasWorkingDir: !!config.workingDir };
      const container = new LocalContainer(host, parts, isRebuilt);
      sandbox.containers.set(name, container);
      this.containers.set(plan.id, container);
      this.lastBuilds.set(historyKey(order), build);
      return container;
    });
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await Promise.all([...this.attached].map((sandbox) => this.detach(sandbox)));
    await Promise.all([this.network.stop(), this.reaper.stop()]);
    await removePodFiles(this.options.directory);
  }

  /** After a restore, a fork or a restart of the cluster too: no failure has ended the previous process. */
  private isRebuilt(order: ContainerOrder): boolean {
    const { annotations, metadata } = order.plan.config;
    if (resumedContainer(annotations)) return true;
    return (metadata?.attempt ?? 0) > 0 && this.lastBuilds.get(historyKey(order)) !== order.build;
  }

  private setUp({ plan, build, mounts }: ContainerOrder, { notify }: ContainerOutput): ContainerSetup {
    const wanted = join(this.options.directory, 'containers', String(++this.containerCount));
    mkdirSync(join(wanted, 'root'), { recursive: true, mode: 0o700 });
    const directory = realpathSync(wanted);
    return {
      build,
      directory,
      root: join(directory, 'root'),
      mounts: mounts.map((mount) => ({ ...mount, containerPath: normalizePath(mount.containerPath) })),
      workingDir: plan.config.workingDir ? normalizePath(plan.config.workingDir) : undefined,
      notify,
    };
  }

  /** Its `close` also removes the container's directory. */
  private async createLauncher(setup: ContainerSetup, { sandbox, user }: ContainerOrder): Promise<ProcessLauncher> {
    const { network, namespace, record, ips } = sandbox;
    try {
      const { spawn, close } =
        this.mode === 'plain'
          ? createPlainLauncher(setup, { ip: ips[0] ?? '', namespace, apiServer: this.options.apiServer }, this.reaper)
          : await createNamespaceLauncher(setup, { network, hostname: hostnameOf(record), ...user });
      return { spawn, close: () => close().then(() => remove(setup.directory)) };
    } catch (error) {
      await remove(setup.directory);
      throw error;
    }
  }

  private async releaseLeases({ namespace, record }: LocalSandbox, { notify }: ContainerOutput): Promise<void> {
    const isAlone = [...this.attached].every((other) => other.namespace !== namespace || other.running.length === 0);
    const sharedHostname = this.mode === 'plain' && isAlone ? hostnameOfHost() : undefined;
    try {
      const api = await this.options.client?.();
      if (!api) return;
      const releasing = releaseLeases(api, { namespace, hostname: hostnameOf(record), sharedHostname });
      for (const name of await unlessAborted(releasing, AbortSignal.timeout(releaseTimeout)))
        notify(`released the Lease ${name}, which the previous process held`);
    } catch (error) {
      notify(`the previous process's Leases were not released: ${errorMessage(error)}`);
    }
  }
}

function historyKey({ sandbox, plan }: ContainerOrder): string {
  return `${sandbox.record.config.metadata?.uid}/${plan.config.metadata?.name}`;
}

async function isScript(program: string, { files }: ShellWorld): Promise<boolean> {
  const content = await files.read(program).catch(() => undefined);
  return content?.[0] === 0x23 && content[1] === 0x21;
}

/** Persistent volumes stay. */
async function removePodFiles(directory: string): Promise<void> {
  await Promise.all([remove(join(directory, 'containers')), remove(join(directory, 'volumes', 'pods'))]);
}

/** What a process has made undeletable stays, and stops nothing. */
function remove(path: string): Promise<void> {
  return removeTree(path).catch(() => undefined);
}
