import { type Annotations, parseJson, simulationUpdateKey } from '@orrery/api/simulation';
import { CriError, containerEventTypes, signalName } from '@orrery/cri';
import type * as cri from '@orrery/proto/cri';
import { errorMessage, interned, type Milliseconds } from '@orrery/runtime';
import { checkContainer } from './container-checks.ts';
import { containerMatches } from './filters.ts';
import {
  type ContainerExit,
  type ContainerRecord,
  type CreatedContainer,
  containerName,
  type SandboxRecord,
} from './records.ts';
import { emitEvent, newId, nowNanoseconds, type RuntimeContext } from './runtime-context.ts';
import type { ContainerPlan } from './runtime-driver.ts';
import { SharedParts } from './shared-parts.ts';
import { toContainer, toContainerStatus } from './status-messages.ts';

/** As containerd reports a container whose process could not be started. */
const startFailedExitCode = 128;
const checkpointTimeout: Milliseconds = 120_000;
/** For all simulated nodes of a process. */
const configs = new SharedParts<cri.ContainerConfig>();
const results = new SharedParts<CreatedContainer>();

/** Containers: created → running → exited → removed. */
export class ContainerOperations {
  /** Of each running container: resolves when its end has been recorded. */
  private readonly endings = new Map<string, Promise<void>>();

  constructor(private readonly context: RuntimeContext) {}

  /** Goes on waiting for the containers that an earlier process started. */
  async recover(): Promise<void> {
    const { driver, records } = this.context;
    for (const container of records.containers.values()) {
      const startedAt = container.lifecycle.phase === 'created' && (await driver.interruptedStart?.(container));
      if (startedAt) container.lifecycle = { phase: 'running', startedAt };
      if (container.lifecycle.phase === 'running') this.awaitEnd(container);
    }
  }

  async create({
    podSandboxId,
    config,
    sandboxConfig,
  }: cri.CreateContainerRequest): Promise<cri.CreateContainerResponse> {
    const { host, driver, records } = this.context;
    const sandbox = records.sandbox(podSandboxId);
    if (!config?.metadata) throw new CriError('invalidArgument', 'container config must include metadata');
    if (sandbox.phase !== 'ready') throw new CriError('unknown', `sandbox container "${sandbox.id}" is not running`);
    checkContainer(config, driver.handlers.find(({ name }) => name === sandbox.runtimeHandler)?.features);
    this.mustBeFree(config, sandbox);
    const logDirectory = sandboxConfig?.logDirectory || sandbox.config.logDirectory;
    const plan: ContainerPlan = {
      id: driver.resumedId?.(config) ?? newId(host),
      sandboxId: sandbox.id,
      config: driver.durable ? config : configs.of(config),
      createdAt: nowNanoseconds(host),
      logPath: logDirectory && config.logPath ? interned(`${logDirectory}/${config.logPath}`) : '',
    };
    const created = await driver.createContainer(plan, sandbox, sandboxConfig?.annotations);
    await records.saveContainer({
      ...plan,
      ...(driver.durable ? created : results.of(created)),
      stopSignal: signalName(config.stopSignal) ?? created.stopSignal,
      lifecycle: { phase: 'created' },
      resources: plan.config.linux?.resources,
    });
    emitEvent(this.context, plan.id, sandbox.id, containerEventTypes.created);
    return { containerId: plan.id };
  }

  async start({ containerId }: cri.StartContainerRequest): Promise<cri.StartContainerResponse> {
    const { driver, records } = this.context;
    const container = records.container(containerId);
    const sandbox = records.sandbox(container.sandboxId);
    mustBeIn('created', container);
    if (sandbox.phase !== 'ready') throw new CriError('unknown', `sandbox container "${sandbox.id}" is not running`);
    try {
      const { startedAt, exit } = await driver.startContainer(container, sandbox);
      container.lifecycle = exit ? { phase: 'exited', startedAt, ...exit } : { phase: 'running', startedAt };
      await records.saveContainer(container);
      if (exit) return {};
    } catch (error) {
      await this.recordFailedStart(container, error);
      throw error;
    }
    emitEvent(this.context, container.id, sandbox.id, containerEventTypes.started);
    this.awaitEnd(container);
    return {};
  }

  async stop({ containerId, timeout }: cri.StopContainerRequest): Promise<cri.StopContainerResponse> {
    const container = this.context.records.findContainer(containerId);
    if (container) await this.end(container, Number(timeout) * 1000);
    return {};
  }

  async remove({ containerId }: cri.RemoveContainerRequest): Promise<cri.RemoveContainerResponse> {
    const { driver, records } = this.context;
    const container = records.findContainer(containerId);
    if (!container) return {};
    await this.end(container, 0);
    await driver.removeContainer(container);
    if (!records.containers.has(container.id)) return {};
    await records.forgetContainer(container.id);
    emitEvent(this.context, container.id, container.sandboxId, containerEventTypes.deleted);
    return {};
  }

  list({ filter }: cri.ListContainersRequest): cri.ListContainersResponse {
    const containers = this.context.records.containersLabelled(filter?.labelSelector);
    return { containers: containers.filter((container) => containerMatches(container, filter)).map(toContainer) };
  }

  status({ containerId, verbose }: cri.ContainerStatusRequest): cri.ContainerStatusResponse {
    const container = this.context.records.container(containerId);
    return { status: toContainerStatus(container), info: verbose ? { sandboxID: container.sandboxId } : {} };
  }

  async updateResources({ containerId, linux, annotations }: cri.UpdateContainerResourcesRequest) {
    const { driver, records } = this.context;
    const container = records.container(containerId);
    const simulation = parseJson(annotations?.[simulationUpdateKey]) as Annotations | undefined;
    if (simulation) driver.updateSimulation?.(container, simulation);
    if (!linux) return {};
    // What the request leaves at zero or empty stays as it is.
    const given = Object.entries(linux).filter(([, value]) =>
      typeof value === 'object' ? Object.keys(value).length > 0 : value,
    );
    const swap = linux.memoryLimitInBytes ? { memorySwapLimitInBytes: linux.memorySwapLimitInBytes } : {};
    const resources = { ...linux, ...container.resources, ...Object.fromEntries(given), ...swap };
    if (container.lifecycle.phase !== 'exited') await driver.updateContainerResources(container, resources);
    container.resources = resources;
    await records.saveContainer(container);
    return {};
  }

  async reopenLog({ containerId }: cri.ReopenContainerLogRequest): Promise<cri.ReopenContainerLogResponse> {
    const container = this.running(containerId);
    await this.context.driver.reopenContainerLog(container);
    return {};
  }

  async checkpoint({ containerId, location, timeout }: cri.CheckpointContainerRequest) {
    const { driver, host } = this.context;
    const container = this.running(containerId);
    if (!driver.checkpointContainer) throw new CriError('unimplemented', `${driver.runtimeName} makes no checkpoints`);
    if (!location.startsWith('/')) throw new CriError('invalidArgument', `location "${location}" is no absolute path`);
    const late = new AbortController();
    const timer = host.timers.after(Number(timeout) * 1000 || checkpointTimeout, () => late.abort());
    await driver.checkpointContainer(container, location, late.signal).finally(() => timer.cancel());
    return {};
  }

  /** The container, which runs. */
  running(containerId: string): ContainerRecord {
    const container = this.context.records.container(containerId);
    mustBeIn('running', container);
    return container;
  }

  /** Asks a running container to end, makes it end after `grace`, and resolves when it has. */
  async end(container: ContainerRecord, grace: Milliseconds): Promise<void> {
    const ending = this.endings.get(container.id);
    if (!ending) return;
    const { driver, host } = this.context;
    if (grace > 0 && (await this.askToEnd(container))) {
      const ended = new AbortController();
      const patience = host.timers.sleep(grace, ended.signal).catch(() => {});
      await Promise.race([ending, patience]);
      ended.abort();
    }
    if (this.endings.has(container.id)) await driver.signalContainer(container, 'SIGKILL');
    await ending;
  }

  /** False where the signal could not be sent: then there is nothing to wait for. */
  private async askToEnd(container: ContainerRecord): Promise<boolean> {
    const { driver, host } = this.context;
    try {
      await driver.signalContainer(container, container.stopSignal);
      return true;
    } catch (error) {
      const { id, stopSignal } = container;
      host.logger.warn('stop signal could not be sent, the container is killed', { container: id, stopSignal, error });
      return false;
    }
  }

  private awaitEnd(container: ContainerRecord): void {
    const record = (exit: ContainerExit) =>
      this.recordEnd(container, exit).then(() => void this.endings.delete(container.id), fail);
    const fail = (error: unknown): void => {
      this.context.host.logger.error('container end could not be recorded', { container: container.id, error });
      this.endings.delete(container.id);
    };
    this.endings.set(container.id, this.context.driver.waitContainer(container).then(record, fail));
  }

  private async recordEnd(container: ContainerRecord, exit: ContainerExit): Promise<void> {
    if (container.lifecycle.phase !== 'running') return;
    container.lifecycle = { phase: 'exited', startedAt: container.lifecycle.startedAt, ...exit };
    await this.context.records.saveContainer(container);
    emitEvent(this.context, container.id, container.sandboxId, containerEventTypes.stopped);
  }

  private async recordFailedStart(container: ContainerRecord, error: unknown): Promise<void> {
    container.lifecycle = {
      phase: 'exited',
      startedAt: 0n,
      finishedAt: nowNanoseconds(this.context.host),
      exitCode: startFailedExitCode,
      reason: 'StartError',
      message: errorMessage(error),
    };
    await this.context.records.saveContainer(container);
    emitEvent(this.context, container.id, container.sandboxId, containerEventTypes.stopped);
  }

  private mustBeFree(config: cri.ContainerConfig, sandbox: SandboxRecord): void {
    const name = containerName(config, sandbox);
    const other = this.context.records
      .containersOf(sandbox.id)
      .find((one) => containerName(one.config, sandbox) === name);
    if (other)
      throw new CriError(
        'alreadyExists',
        `failed to reserve container name "${name}": name "${name}" is reserved for "${other.id}"`,
      );
  }
}

function mustBeIn(phase: 'created' | 'running', { id, lifecycle }: ContainerRecord): void {
  if (lifecycle.phase !== phase)
    throw new CriError('unknown', `container "${id}" is in ${lifecycle.phase.toUpperCase()} state`);
}
