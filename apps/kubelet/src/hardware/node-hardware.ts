import type { Pod, ResourceStatus } from '@orrery/api/objects';
import { describeGrpcError } from '@orrery/grpc/plugins';
import type * as cri from '@orrery/proto/cri';
import type { ContainerAllocateResponse } from '@orrery/proto/device-plugin';
import type { DevicePlugins } from '../devices/device-plugins.ts';
import { type PodFailure, rejection } from '../pod-lifecycle/pod-failure.ts';
import { plannedContainersOf } from '../pod-lifecycle/pod-shape.ts';
import type { NodeContext } from '../pod-workers/node-context.ts';
import { withDevices } from './device-config.ts';
import { demandOf, planShares, TopologyAffinityError } from './plan-shares.ts';
import { PodRecords } from './pod-records.ts';
import { SharedCpus } from './shared-cpus.ts';
import { idsOf, machineStock, type NumaNode, type Share, type Stock, without } from './stock.ts';

interface Assignment {
  readonly held: readonly Share[];
  readonly containers: readonly ContainerAssignment[];
}

interface ContainerAssignment {
  readonly name: string;
  readonly shares: readonly Share[];
  /** What the plugins of its devices want in the container. */
  readonly additions: readonly ContainerAllocateResponse[];
}

/** Gives containers CPUs, memory and devices of their own: upstream's CPU, memory, device and topology managers, over one stock. */
export class NodeHardware {
  private readonly assignments: PodRecords<Assignment>;
  private readonly sharedCpus: SharedCpus | undefined;
  private readonly ofMachine: Stock;
  /** One pod at a time chooses. */
  private choosing: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly context: Pick<NodeContext, 'cri' | 'host' | 'policy' | 'volumeDriver' | 'folders'>,
    private readonly topology: readonly NumaNode[],
    private readonly plugins: DevicePlugins,
  ) {
    this.assignments = new PodRecords(context.volumeDriver, context.folders, 'hardware');
    this.ofMachine = machineStock(topology, context.policy);
    if (this.ofMachine.has('cpu'))
      this.sharedCpus = new SharedCpus(context.cri, context.host, (uid, name) => this.cpusOf(uid, name));
  }

  async start(): Promise<void> {
    await this.assignments.load();
    this.sharedCpus?.changed();
  }

  async stop(): Promise<void> {
    await this.sharedCpus?.stop();
  }

  /** Uids of the pods that have something. */
  holders(): string[] {
    return [...this.assignments.keys()];
  }

  /** Undefined: the pod has all that it is to have. */
  async assign(pod: Pod): Promise<PodFailure | undefined> {
    const whole = new Map([...this.ofMachine, ...this.plugins.stock()]);
    if (whole.size === 0 || this.assignments.has(pod.metadata.uid)) return undefined;
    if (plannedContainersOf(pod).every((container) => demandOf(pod, container, whole).size === 0)) return undefined;
    const outcome = this.choosing.then(() => this.choose(pod, whole)).then(() => undefined, refusal);
    this.choosing = outcome;
    return outcome;
  }

  release(uid: string): void {
    if (this.assignments.delete(uid)) this.sharedCpus?.changed();
  }

  /** The configuration of a container that is about to start, with what it has been given. Throws `ContainerConfigError`. */
  async equip(uid: string, name: string, config: cri.ContainerConfig): Promise<cri.ContainerConfig> {
    const { shares = [], additions = [] } = this.assignmentOf(uid, name) ?? {};
    await this.plugins.expect(config.mounts);
    for (const [resource, ids] of devicesIn(shares)) await this.plugins.preStart(resource, ids);
    const equipped = additions.reduce(withDevices, config);
    if (this.ofMachine.size === 0 || !config.linux?.resources) return equipped;
    const cpusetCpus = this.sharedCpus ? this.cpusOf(uid, name) : '';
    return {
      ...equipped,
      linux: {
        ...config.linux,
        resources: { ...config.linux.resources, cpusetCpus, cpusetMems: idsOf(shares, 'memory').join() },
      },
    };
  }

  /** A container's `allocatedResourcesStatus`. */
  deviceHealth(uid: string, container: string): ResourceStatus[] {
    return devicesIn(this.assignmentOf(uid, container)?.shares ?? []).map(([name, ids]) => ({
      name,
      resources: ids.map((resourceID) => ({ resourceID, health: this.plugins.healthOf(name, resourceID) })),
    }));
  }

  private async choose(pod: Pod, whole: Stock): Promise<void> {
    const { plugins, context } = this;
    const offer = {
      whole,
      free: without(whole, this.held()),
      policy: context.policy.hardware,
      preferred: plugins.preferred.bind(plugins),
    };
    const { byContainer, held } = await planShares(pod, offer);
    const containers: ContainerAssignment[] = [];
    for (const [name, shares] of byContainer) {
      const additions = await Promise.all(devicesIn(shares).map(([resource, ids]) => plugins.allocate(resource, ids)));
      containers.push({ name, shares, additions });
    }
    await this.assignments.save(pod.metadata.uid, { held, containers });
    this.sharedCpus?.changed();
  }

  /** Its own, or all that nobody has for themselves. */
  private cpusOf(uid: string, name: string): string {
    const own = idsOf(this.assignmentOf(uid, name)?.shares ?? [], 'cpu');
    const taken = new Set(idsOf(this.held(), 'cpu').map(Number));
    return (
      own.length > 0 ? own : this.topology.flatMap(({ cores }) => cores.flat()).filter((cpu) => !taken.has(cpu))
    ).join();
  }

  private held(): Share[] {
    return [...this.assignments.values()].flatMap(({ held }) => held);
  }

  private assignmentOf(uid: string, container: string): ContainerAssignment | undefined {
    return this.assignments.get(uid)?.containers.find(({ name }) => name === container);
  }
}

function devicesIn(shares: readonly Share[]): [resource: string, ids: string[]][] {
  const resources = new Set(shares.map(({ resource }) => resource).filter((resource) => resource.includes('/')));
  return [...resources].map((resource) => [resource, idsOf(shares, resource)]);
}

function refusal(error: unknown): PodFailure {
  if (error instanceof TopologyAffinityError) return rejection(error.name, error.message);
  return rejection(
    'UnexpectedAdmissionError',
    `Allocate failed due to ${describeGrpcError(error)}, which is unexpected`,
  );
}
