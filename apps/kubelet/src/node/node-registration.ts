import { isAlreadyExists, isNotFound, isReady, Node, type NodeStatus, type Taint } from '@orrery/api/objects';
import { importedConditionsOf } from '@orrery/api/simulation';
import type { ApiClient, EventRecorder, EventType, Lister } from '@orrery/client';
import type { Cri } from '@orrery/cri';
import type * as cri from '@orrery/proto/cri';
import { formatTime, type Host, type Milliseconds, type Timer } from '@orrery/runtime';
import { meansTheSame } from '../pod-lifecycle/canonical-json.ts';
import { allocatableOf, type NodeStatusInput, nodeStatus, nodeStatusPatch, runtimeProblem } from './node-status.ts';

/** What controllers would add to a new Node. A node that registers with it is Ready from its first write. */
export interface NodeAssignment {
  readonly podCidrs: readonly string[];
  readonly annotations: Readonly<Record<string, string>>;
}

export interface NodeRegistrationOptions
  extends Omit<NodeStatusInput, 'runtime' | 'images' | 'before' | 'imported' | 'now'> {
  /** Of a new Node object only. */
  readonly taints: readonly Taint[];
  readonly labels: Readonly<Record<string, string>>;
  /** Of the first Node object only: after a deletion, its CIDRs may be another node's. */
  readonly assignment: NodeAssignment | undefined;
  readonly statusIntervalMs: Milliseconds;
  /** Called each time that the runtime answers without being ready. */
  readonly onRuntimeNotReady: () => void;
}

/** An unchanged status is written this often all the same. */
const reportInterval: Milliseconds = 300_000;
/** How often a runtime that is not ready is asked again: a cold start must not wait for the next status. */
const notReadyInterval: Milliseconds = 100;

/** Keeps the Node object: makes it, keeps its status, makes it again when somebody has deleted it. */
export class NodeRegistration {
  private current: Node | undefined;
  private reportedAt: Milliseconds = 0;
  private reportedStatus: NodeStatus | undefined;
  private timer: Timer | undefined;
  private running: Promise<void> | undefined;
  private stopped = false;
  /** Something has changed since the present report began. */
  private isStale = false;

  constructor(
    private readonly host: Host,
    private readonly api: ApiClient,
    private readonly cri: Cri,
    private readonly events: EventRecorder,
    private readonly nodes: Lister<Node>,
    private readonly options: NodeRegistrationOptions,
  ) {}

  /** Resolves when the node is in the API, with its status. */
  async start(): Promise<void> {
    await this.sync();
  }

  async stop(): Promise<void> {
    this.stopped = true;
    this.timer?.cancel();
    await this.running;
  }

  /** Something about the node has changed: looks at it now instead of at the next status. */
  refresh(): void {
    this.isStale = true;
    if (this.stopped || !this.timer) return;
    this.timer.cancel();
    this.timer = undefined;
    this.running = this.sync();
  }

  /** The Node object no longer has what was reported. */
  reportAgain(): void {
    this.reportedAt = Number.NEGATIVE_INFINITY;
    this.refresh();
  }

  /** The Node object as last seen. */
  get node(): Node | undefined {
    return this.current;
  }

  event(type: EventType, reason: string, message: string): void {
    if (this.current) this.events.event(this.current, type, reason, message);
  }

  private async sync(): Promise<void> {
    let delay = this.options.statusIntervalMs;
    this.isStale = false;
    try {
      const runtime = await this.runtimeStatus();
      if (runtime)
        this.options.state.hasRecursiveReadOnly = runtime.runtimeHandlers.some(
          ({ name, features }) => name === '' && features?.recursiveReadOnlyMounts,
        );
      if (runtimeProblem(runtime?.status) !== undefined) {
        delay = Math.min(delay, notReadyInterval);
        if (runtime) this.options.onRuntimeNotReady();
      }
      await this.report(runtime);
    } catch (error) {
      this.host.logger.warn('node status not reported', { node: this.options.nodeName, error });
      delay = Math.min(delay, 1_000);
    }
    if (this.stopped) return;
    const again = (): void => {
      this.timer = undefined;
      this.running = this.sync();
    };
    const routine = !this.isStale && delay === this.options.statusIntervalMs ? { period: delay } : undefined;
    this.timer = this.host.timers.after(this.isStale ? 0 : delay, again, routine);
  }

  private async report(runtime: cri.StatusResponse | undefined): Promise<void> {
    const { api, options } = this;
    const images = await this.cri.listImages({ filter: undefined }).catch(() => ({ images: [] }));
    const now = formatTime(this.host.clock.now());
    const cached = this.nodes.get(this.key);
    if (this.current && cached && isNewer(cached, this.current)) this.current = cached;
    const before = this.current?.status.conditions ?? [];
    const allocatable = allocatableOf(options.allocatable, this.current?.status);
    const imported = importedConditionsOf(this.node);
    const status = nodeStatus({ ...options, allocatable, runtime, images: images.images, before, imported, now });
    if (!this.current) {
      await this.register(status);
      this.reported(status);
      return;
    }
    const isDue = this.host.clock.now() - this.reportedAt >= reportInterval;
    // The control plane marks a silent node as unknown, and the node has to contradict it.
    const changed = (status.conditions ?? []).filter(
      (own) => before.find(({ type }) => type === own.type)?.status !== own.status,
    );
    if (!isDue && changed.length === 0 && meansTheSame(withoutHeartbeats(status), this.reportedStatus)) {
      await this.recreateIfDeleted();
      return;
    }
    try {
      const patch = { type: 'strategic', body: { status: nodeStatusPatch(status, this.current.status) } } as const;
      this.current = await api.patch(Node, this.key, patch, { subresource: 'status' });
    } catch (error) {
      if (!isNotFound(error)) throw error;
      this.current = undefined;
      await this.report(runtime);
      return;
    }
    this.reported(status);
    for (const { reason = '' } of changed) this.tell(reason.replace('Kubelet', 'Node'));
  }

  private get key() {
    return { namespace: '', name: this.options.nodeName };
  }

  private async register(status: NodeStatus): Promise<void> {
    const { api, options } = this;
    const labels = {
      'beta.kubernetes.io/arch': options.facts.architecture,
      'beta.kubernetes.io/os': options.facts.operatingSystem,
      'kubernetes.io/arch': options.facts.architecture,
      'kubernetes.io/hostname': options.nodeName,
      'kubernetes.io/os': options.facts.operatingSystem,
      ...options.labels,
    };
    const annotations = { 'volumes.kubernetes.io/controller-managed-attach-detach': 'true' };
    const assignment = this.reportedStatus ? undefined : options.assignment;
    const metadata = { name: options.nodeName, labels, annotations: { ...annotations, ...assignment?.annotations } };
    const cidrs = assignment && { podCIDR: assignment.podCidrs[0], podCIDRs: [...assignment.podCidrs] };
    const draft = { apiVersion: 'v1', kind: 'Node', metadata, spec: { ...cidrs, taints: [...options.taints] }, status };
    try {
      this.current = await api.create(Node, draft);
      this.events.event(this.current, 'Normal', 'Starting', 'Starting kubelet.');
      if (assignment && isReady({ status })) this.tell('NodeReady');
      if (this.current.status.conditions?.length) return;
    } catch (error) {
      if (!isAlreadyExists(error)) throw error;
      await api.patch(Node, this.key, { type: 'strategic', body: { metadata: { labels, annotations } } });
    }
    const known = await api.get(Node, this.key);
    const conditions = (status.conditions ?? []).map((condition) => {
      const before = known?.status.conditions?.find(({ type }) => type === condition.type);
      const same = before?.status === condition.status && before.lastTransitionTime !== undefined;
      return same ? { ...condition, lastTransitionTime: before.lastTransitionTime } : condition;
    });
    const body = { status: nodeStatusPatch({ ...status, conditions }, known?.status) };
    this.current = await api.patch(Node, this.key, { type: 'strategic', body }, { subresource: 'status' });
    this.tell(isReady({ status }) ? 'NodeReady' : 'NodeNotReady');
  }

  /** The cache may not have a new node yet; the API server is asked only then, as this is looked at often while a runtime starts. */
  private async recreateIfDeleted(): Promise<void> {
    const known = this.nodes.get(this.key) ?? (await this.api.get(Node, this.key));
    if (known) {
      if (isNewer(known, this.current)) this.current = known;
      return;
    }
    this.current = undefined;
    await this.report(await this.runtimeStatus());
  }

  private async runtimeStatus(): Promise<cri.StatusResponse | undefined> {
    try {
      return await this.cri.status({ verbose: false });
    } catch (error) {
      this.host.logger.debug('runtime status unknown', { error });
      return undefined;
    }
  }

  private reported(status: NodeStatus): void {
    this.reportedStatus = withoutHeartbeats(status);
    this.reportedAt = this.host.clock.now();
  }

  private tell(word: string): void {
    this.event('Normal', word, `Node ${this.options.nodeName} status is now: ${word}`);
  }
}

function isNewer(known: Node, current: Node | undefined): boolean {
  return Number(known.metadata.resourceVersion) > Number(current?.metadata.resourceVersion ?? 0);
}

function withoutHeartbeats(status: NodeStatus): NodeStatus {
  const conditions = status.conditions?.map(
    ({ lastHeartbeatTime: _, lastTransitionTime: __, ...condition }) => condition,
  );
  return { ...status, conditions };
}
