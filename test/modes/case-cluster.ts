import { type ApiObject, Event, Job, Namespace, Pod, type ResourceType, ServiceAccount } from '@orrery/api/objects';
import { createInformers, HttpApiClient, type Informers, readKubeconfig, type ServedResource } from '@orrery/client';
import { parseManifests } from '@orrery/manifests';
import { MemoryLogger, systemHost } from '@orrery/runtime';
import { ApiConnection } from '../../tools/differential/run/api-connection.ts';

const waitMaxMs = 100_000;

/** A cluster as its cases see it: a kubeconfig, and nothing that says how it was started. */
export class CaseCluster {
  readonly api: HttpApiClient;
  /** For responses that are no objects. */
  readonly https: ApiConnection;
  private readonly host = systemHost({ dataFolder: '.', logger: new MemoryLogger() });
  private readonly informers: Informers;
  private readonly closed = new AbortController();
  private resources: Promise<readonly ServedResource[]> | undefined;

  constructor(readonly kubeconfig: string) {
    const access = readKubeconfig(kubeconfig);
    this.api = new HttpApiClient(access, this.host.timers);
    this.https = new ApiConnection(access);
    this.informers = createInformers({ api: this.api, host: this.host });
  }

  /** Creates it, unless it exists. */
  async namespace(name: string): Promise<CaseNamespace> {
    const namespace = new CaseNamespace(this, name);
    await this.api.patch(
      Namespace,
      { namespace: '', name },
      { type: 'apply', body: { apiVersion: 'v1', kind: 'Namespace', metadata: { name } } },
      { fieldManager: 'cases' },
    );
    await namespace.until(ServiceAccount, 'default');
    return namespace;
  }

  async typeOf({ apiVersion, kind }: Pick<ApiObject, 'apiVersion' | 'kind'>): Promise<ServedResource> {
    this.resources ??= this.api.discover().then(({ resources }) => resources);
    const found = (await this.resources).find(
      (one) => one.kind === kind && [one.group, one.version].filter(Boolean).join('/') === apiVersion,
    );
    if (!found) throw new Error(`the cluster does not serve ${kind} in ${apiVersion}`);
    return found;
  }

  /** Watches the objects until `find` returns something. A timeout shows them, and the namespace's warnings. */
  async watch<T extends ApiObject, Found>(
    type: ResourceType<T>,
    namespace: string | undefined,
    find: (objects: T[]) => Found | undefined | false,
  ): Promise<Found> {
    const informer = this.informers.for(type);
    const events = this.informers.for(Event);
    await this.informers.start();
    await informer.synced();
    const deadline = AbortSignal.any([AbortSignal.timeout(waitMaxMs), this.closed.signal]);
    let wake = () => {};
    const subscription = informer.onChange(() => wake());
    deadline.addEventListener('abort', () => wake());
    try {
      while (!deadline.aborted) {
        const found = find(informer.lister.list(namespace));
        if (found !== undefined && found !== false) return found;
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
      }
    } finally {
      await subscription.stop();
    }
    const seen = informer.lister.list(namespace).map((one) => [one.metadata.name, 'status' in one && one.status]);
    const warnings = events.lister.list(namespace).filter((one) => one.type === 'Warning');
    throw new Error(
      [`no such ${type.resource}: ${find}`, JSON.stringify(seen), ...warnings.map(({ message }) => message)].join('\n'),
    );
  }

  async close(): Promise<void> {
    this.closed.abort();
    await this.informers.stop();
    this.api.close();
    this.https.close();
  }
}

/** One case's part of the cluster. */
export class CaseNamespace {
  constructor(
    readonly cluster: CaseCluster,
    readonly name: string,
  ) {}

  /** Creates the objects in their order, each from YAML or as it is. */
  async create(...manifests: readonly (string | object)[]): Promise<void> {
    const text = manifests.map((one) => (typeof one === 'string' ? one : JSON.stringify(one))).join('\n---\n');
    for (const { object } of parseManifests(text, this.name)) {
      const type = await this.cluster.typeOf(object);
      const metadata = { ...object.metadata, ...(type.namespaced && { namespace: this.name }) };
      await this.cluster.api.create(type, { ...object, metadata }, { fieldValidation: 'Strict' });
    }
  }

  key(name: string): { namespace: string; name: string } {
    return { namespace: this.name, name };
  }

  until<T extends ApiObject>(
    type: ResourceType<T>,
    name: string,
    holds: (object: T) => unknown = () => true,
  ): Promise<T> {
    return this.cluster.watch(type, this.name, (all) => all.find((one) => one.metadata.name === name && holds(one)));
  }

  untilAll<T extends ApiObject>(type: ResourceType<T>, holds: (objects: T[]) => boolean): Promise<T[]> {
    return this.cluster.watch(type, this.name, (all) => holds(all) && all);
  }

  ready(pod: string): Promise<Pod> {
    return this.until(Pod, pod, isReady);
  }

  /** The first Event with that reason about an object whose name begins so. */
  event(object: string, reason: string): Promise<Event> {
    return this.cluster.watch(Event, this.name, (all) =>
      all.find((one) => one.reason === reason && one.involvedObject.name?.startsWith(object)),
    );
  }

  async log(pod: string, query = ''): Promise<string> {
    return (await this.cluster.https.send({ path: `/api/v1/namespaces/${this.name}/pods/${pod}/log?${query}` })).text;
  }

  /** Waits for the Job, which has one pod, to complete or fail. */
  async outcome(job: string): Promise<{ exitCode: number | undefined; log: string }> {
    await this.until(Job, job, ({ status }) => status.succeeded || status.failed);
    const { metadata, status } = await this.cluster.watch(Pod, this.name, (all) =>
      all.find((one) => one.metadata.labels?.['job-name'] === job && /Succeeded|Failed/.test(one.status.phase ?? '')),
    );
    return { exitCode: status.containerStatuses?.[0]?.state?.terminated?.exitCode, log: await this.log(metadata.name) };
  }
}

export function isReady({ status }: Pod): boolean {
  return status.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True') === true;
}

/** By title. A case states what it expects, and changes nothing that another one sees. */
export type Cases = Readonly<Record<string, (namespace: CaseNamespace) => Promise<void>>>;
