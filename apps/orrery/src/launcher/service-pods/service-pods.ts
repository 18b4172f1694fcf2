import {
  isAlreadyExists,
  isConflict,
  isServicePod,
  keyOf,
  Node,
  Pod,
  semanticEqual,
  servicePodNamespace,
} from '@orrery/api/objects';
import { type ApiClient, clusterSource, createInformers, type Lister, withCause } from '@orrery/client';
import type { ClusterLauncher } from '@orrery/cluster';
import { formatTime, type Host, type Milliseconds, nextBackoffDelay, sleepOrStop } from '@orrery/runtime';
import { alertInterval, type Part } from '@orrery/service';
import { withKindPods } from './kind-pods.ts';
import { isOfLaunch, servicePod } from './service-pod.ts';
import { servicePodStatus } from './service-pod-status.ts';
import { type PlannedServices, type ShownService, shownServices } from './shown-services.ts';

/** A quiet cluster leaves most rounds out. */
const syncInterval = alertInterval;
/** While the API is down or admission rejects the pods, the interval doubles up to this. */
const backoffMax: Milliseconds = 8_000;
const controlPlaneLabel = 'node-role.kubernetes.io/control-plane';

type Launcher = Pick<ClusterLauncher, 'bus' | 'subjects' | 'allUnits' | 'unit' | 'natsPeers' | 'pace'>;

/** Keeps a mirror pod in `kube-system` for each service of a launcher, with the status that `orrery status` shows. */
export class ServicePods implements Part {
  private readonly stopping = new AbortController();
  private readonly launch: string;

  constructor(
    private readonly launcher: Launcher,
    private readonly host: Host,
    private readonly planned: PlannedServices,
    private readonly ready: Promise<void>,
  ) {
    this.launch = host.ids.uuid();
  }

  /** Begins when the cluster is `ready`, so as not to delay that, or a second after this call. */
  start(): void {
    const { signal } = this.stopping;
    Promise.race([this.ready, sleepOrStop(this.host.timers, syncInterval, signal)])
      .then(() => (signal.aborted ? undefined : this.run(signal)))
      .catch((error: unknown) => {
        if (!signal.aborted) this.host.logger.error('mirror pods of the services are not maintained', { error });
      });
  }

  /** Does not wait for requests in flight: the API server may be down. */
  stop(): void {
    this.stopping.abort();
  }

  private async run(signal: AbortSignal): Promise<void> {
    const { launcher, host } = this;
    const { bus, subjects } = launcher;
    const { kind } = this.planned;
    const source = clusterSource({ bus, subjects, host, fieldManager: 'orrery' }, 'system:admin');
    const informers = createInformers({ ...source, sharesObjects: true });
    const pods = informers.for(Pod, { namespace: servicePodNamespace, skipsOtherNamespaces: true });
    const isDue = launcher.pace.schedule();
    let hasChanged = false;
    pods.onChange(() => {
      hasChanged = true;
    });
    signal.addEventListener('abort', () => void informers.stop(), { once: true });
    await informers.start();
    for (let delay = syncInterval; !signal.aborted; await sleepOrStop(host.timers, delay, signal)) {
      if (launcher.allUnits.some(({ crashAges }) => crashAges?.length)) launcher.pace.alert();
      if (!isDue() && !hasChanged && delay === syncInterval) continue;
      hasChanged = false;
      // Without a controller's name, each write would count as a user's and begin a trace.
      const api = withCause(source.api, { controller: 'launcher', triggers: [] });
      const own = shownServices(launcher.allUnits, this.planned);
      const shown = kind ? withKindPods(own, kind.isSimulated) : own;
      const [error] = await this.sync(api, pods.lister, shown);
      if (error && delay === syncInterval && !signal.aborted)
        host.logger.warn('mirror pods of the services not updated', { error });
      delay = error ? nextBackoffDelay(delay, backoffMax) : syncInterval;
    }
  }

  /** Resolves with the errors: one pod's failure does not hold up the others. */
  private async sync(api: ApiClient, pods: Lister<Pod>, shown: readonly ShownService[]): Promise<unknown[]> {
    const names = new Set(shown.map(({ podName }) => podName));
    const isOfThisHost = ({ spec }: Pod) =>
      !this.launcher.natsPeers || shown.some(({ node }) => node === spec.nodeName);
    const stale = pods.list().filter((pod) => isServicePod(pod) && isOfThisHost(pod) && !names.has(pod.metadata.name));
    const nodes = new Map<string, Promise<Node | undefined>>();
    const nodeNamed = (name: string): Promise<Node | undefined> => {
      const isControlPlane = shown.some(({ node, tier }) => node === name && tier === 'control-plane');
      return nodes.getOrInsertComputed(name, () => ownerNode(api, name, isControlPlane));
    };
    const results = await Promise.allSettled([
      ...stale.map((pod) => remove(api, pod)),
      ...shown.map((service) => {
        const pod = pods.get({ namespace: servicePodNamespace, name: service.podName });
        return this.syncPod(api, service, pod, nodeNamed);
      }),
    ]);
    const errors = results.flatMap((result) => (result.status === 'rejected' ? [result.reason] : []));
    // The cache was behind; the next sync sees more.
    return errors.filter((error) => !isConflict(error) && !isAlreadyExists(error));
  }

  private async syncPod(
    api: ApiClient,
    service: ShownService,
    existing: Pod | undefined,
    nodeNamed: (name: string) => Promise<Node | undefined>,
  ): Promise<void> {
    // A user's pod keeps its name.
    if (existing && !isServicePod(existing)) return;
    // A finalizer holds it.
    if (existing?.metadata.deletionGracePeriodSeconds === 0) return;
    const unit = await this.launcher.unit(service.instance).status();
    if (!unit.healthy && unit.state !== 'stopped') this.launcher.pace.alert();
    let pod = existing;
    if (!pod || pod.metadata.deletionTimestamp || !isOfLaunch(pod, this.launch)) {
      if (pod) await remove(api, pod);
      const node = await nodeNamed(service.node);
      if (!node) return;
      pod = await api.create(Pod, servicePod(service, node, this.launch));
    }
    const status = servicePodStatus(pod, unit, formatTime(this.host.clock.now()));
    if (!semanticEqual(status, pod.status) && !this.stopping.signal.aborted)
      await api.updateStatus(Pod, { ...pod, status });
  }
}

/** The node that is to own new pods. That of the control plane gets its role label, which a kubelet may not set. */
async function ownerNode(api: ApiClient, name: string, isControlPlane: boolean): Promise<Node | undefined> {
  const key = { namespace: '', name };
  const node = await api.get(Node, key);
  if (!node || !isControlPlane || node.metadata.labels?.[controlPlaneLabel] !== undefined) return node;
  return api.patch(Node, key, { type: 'merge', body: { metadata: { labels: { [controlPlaneLabel]: '' } } } });
}

function remove(api: ApiClient, pod: Pod): Promise<void> {
  return api.delete(Pod, keyOf(pod), { gracePeriodSeconds: 0, preconditions: { uid: pod.metadata.uid } });
}
