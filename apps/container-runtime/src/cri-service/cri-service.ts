import { statefulPodsKey } from '@orrery/api/simulation';
import type { Cri } from '@orrery/cri';
import type * as cri from '@orrery/proto/cri';
import type { Host } from '@orrery/runtime';
import { Turns } from '@orrery/runtime';
import type { Injector } from '@orrery/service';
import { ContainerOperations } from './container-operations.ts';
import { EventBroadcast } from './event-broadcast.ts';
import { ExecOperations } from './exec-operations.ts';
import { ImageOperations } from './image-operations.ts';
import { injectIntoPods } from './pod-faults.ts';
import { metricDescriptors } from './pod-metrics.ts';
import { RecordStore } from './record-store.ts';
import type { RuntimeContext } from './runtime-context.ts';
import type { RuntimeDriver } from './runtime-driver.ts';
import { SandboxOperations } from './sandbox-operations.ts';
import { StatsOperations } from './stats-operations.ts';
import type { StreamingSessions } from './streaming-sessions.ts';

/** CRI v1 over any driver. Call `start` before the first request. */
export class CriService implements Cri {
  private readonly context: RuntimeContext;
  private readonly sandboxes: SandboxOperations;
  private readonly containers: ContainerOperations;
  private readonly images: ImageOperations;
  private readonly commands: ExecOperations;
  private readonly stats: StatsOperations;

  constructor(host: Host, driver: RuntimeDriver, streaming: StreamingSessions | undefined) {
    const records = new RecordStore(driver.durable ? host.disk : undefined, host.logger);
    this.context = { host, driver, records, turns: new Turns(), events: new EventBroadcast() };
    this.containers = new ContainerOperations(this.context);
    this.sandboxes = new SandboxOperations(this.context, this.containers);
    this.images = new ImageOperations(this.context);
    this.commands = new ExecOperations(this.context, this.containers, streaming);
    this.stats = new StatsOperations(this.context);
  }

  /** Finds what earlier processes left running. */
  async start(): Promise<void> {
    await this.context.records.load();
    await this.context.driver.start(this.context.records);
    await this.containers.recover();
    await this.sandboxes.recover();
  }

  async stop(): Promise<void> {
    await this.context.driver.stop();
  }

  /** Not part of CRI. */
  injectFault: Injector = (fault) => injectIntoPods(this.context, fault);

  async version(_request: cri.VersionRequest): Promise<cri.VersionResponse> {
    const { runtimeName, runtimeVersion } = this.context.driver;
    return { version: '0.1.0', runtimeName, runtimeVersion, runtimeApiVersion: 'v1' };
  }

  async status({ verbose }: cri.StatusRequest): Promise<cri.StatusResponse> {
    const problem = await this.context.driver.networkProblem();
    const stateful =
      verbose && (await this.context.driver.statefulPods?.([...this.context.records.sandboxes.values()]));
    return {
      status: {
        conditions: [
          { type: 'RuntimeReady', status: true, reason: '', message: '' },
          problem === undefined
            ? { type: 'NetworkReady', status: true, reason: '', message: '' }
            : {
                type: 'NetworkReady',
                status: false,
                reason: 'NetworkPluginNotReady',
                message: `Network plugin returns error: ${problem}`,
              },
        ],
      },
      info: stateful ? { [statefulPodsKey]: stateful.join() } : {},
      runtimeHandlers: this.context.driver.handlers,
      features: { supplementalGroupsPolicy: true, userNamespacesHostNetwork: false },
    };
  }

  async runtimeConfig(_request: cri.RuntimeConfigRequest): Promise<cri.RuntimeConfigResponse> {
    return { linux: { cgroupDriver: 1 } };
  }

  async updateRuntimeConfig({ runtimeConfig }: cri.UpdateRuntimeConfigRequest) {
    const podCidr = runtimeConfig?.networkConfig?.podCidr;
    if (podCidr) this.context.driver.setPodCidr(podCidr);
    return {};
  }

  runPodSandbox = (request: cri.RunPodSandboxRequest) => this.sandboxes.run(request);
  stopPodSandbox = (request: cri.StopPodSandboxRequest) => this.inTurn(request, () => this.sandboxes.stop(request));
  removePodSandbox = (request: cri.RemovePodSandboxRequest) =>
    this.inTurn(request, () => this.sandboxes.remove(request));
  podSandboxStatus = async (request: cri.PodSandboxStatusRequest) => this.sandboxes.status(request);
  listPodSandbox = async (request: cri.ListPodSandboxRequest) => this.sandboxes.list(request);

  createContainer = (request: cri.CreateContainerRequest) =>
    this.inTurn(request, () => this.containers.create(request));
  startContainer = (request: cri.StartContainerRequest) => this.inTurn(request, () => this.containers.start(request));
  stopContainer = (request: cri.StopContainerRequest) => this.containers.stop(request);
  removeContainer = (request: cri.RemoveContainerRequest) =>
    this.inTurn(request, () => this.containers.remove(request));
  listContainers = async (request: cri.ListContainersRequest) => this.containers.list(request);
  containerStatus = async (request: cri.ContainerStatusRequest) => this.containers.status(request);
  updateContainerResources = (request: cri.UpdateContainerResourcesRequest) =>
    this.inTurn(request, () => this.containers.updateResources(request));
  reopenContainerLog = (request: cri.ReopenContainerLogRequest) => this.containers.reopenLog(request);
  checkpointContainer = (request: cri.CheckpointContainerRequest) =>
    this.inTurn(request, () => this.containers.checkpoint(request));

  execSync = (request: cri.ExecSyncRequest) => this.commands.execSync(request);
  exec = async (request: cri.ExecRequest) => this.commands.exec(request);
  attach = async (request: cri.AttachRequest) => this.commands.attach(request);
  portForward = async (request: cri.PortForwardRequest) => this.commands.portForward(request);

  listImages = (request: cri.ListImagesRequest) => this.images.list(request);
  imageStatus = (request: cri.ImageStatusRequest) => this.images.status(request);
  pullImage = (request: cri.PullImageRequest) => this.images.pull(request);
  removeImage = (request: cri.RemoveImageRequest) => this.images.remove(request);
  imageFsInfo = (_request: cri.ImageFsInfoRequest) => this.images.fsInfo();

  containerStats = (request: cri.ContainerStatsRequest) => this.stats.container(request);
  listContainerStats = (request: cri.ListContainerStatsRequest) => this.stats.listContainers(request);
  listPodSandboxStats = (request: cri.ListPodSandboxStatsRequest) => this.stats.listSandboxes(request);
  podSandboxStats = (request: cri.PodSandboxStatsRequest) => this.stats.sandbox(request);
  listMetricDescriptors = async () => ({ descriptors: metricDescriptors() });
  listPodSandboxMetrics = () => this.stats.listMetrics();

  /** Only news: the kubelet has resized the pod's cgroup, and nothing of a sandbox depends on its size. */
  async updatePodSandboxResources({ podSandboxId }: cri.UpdatePodSandboxResourcesRequest) {
    this.context.records.sandbox(podSandboxId);
    return {};
  }

  getContainerEvents(_request: cri.GetEventsRequest, signal: AbortSignal): AsyncIterable<cri.ContainerEventResponse> {
    return this.context.events.listen(signal);
  }

  private inTurn<T>(about: { podSandboxId: string } | { containerId: string }, work: () => Promise<T>): Promise<T> {
    const { records, turns } = this.context;
    const id =
      'containerId' in about
        ? records.findContainer(about.containerId)?.sandboxId
        : records.findSandbox(about.podSandboxId)?.id;
    return turns.take(id ?? '', work);
  }
}
