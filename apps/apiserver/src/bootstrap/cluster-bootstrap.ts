import {
  type ApiObject,
  addressInCidr,
  type Cidr,
  type ConfigMap,
  deepEqual,
  isInvalid,
  type ResourceInfo,
  type ResourceTable,
  type Service,
  type ServiceCIDR,
} from '@orrery/api';
import {
  type Host,
  invariant,
  type Milliseconds,
  parseTime,
  unlessAborted,
  WorkLoop,
  withDeadline,
} from '@orrery/runtime';
import { serverSliceLabels } from '@orrery/service';
import { withOwnEntries } from '../aggregation/extension-authentication.ts';
import type { ObjectCache } from '../cache/object-cache.ts';
import type { SystemObject, SystemWriter } from '../registry/system-writer.ts';
import {
  kubernetesEndpointSlice,
  kubernetesEndpoints,
  kubernetesService,
  kubernetesServiceCidr,
  legacyTokenTracking,
  priorityClasses,
  serviceCidrReady,
  systemNamespaces,
} from './cluster-objects.ts';
import { EndpointLeases } from './endpoint-leases.ts';
import { pruneServerSlices } from './prune-server-slices.ts';

/** How long, in all, another API server may take between having the API's address and having made the service. */
const addressAttemptsMax = 50;
const addressRetryDelay: Milliseconds = 100;

type Purpose = 'announce' | 'restore';

export interface BootstrapOptions {
  readonly advertiseAddress: string;
  readonly usesLeases: boolean;
  readonly hasPeerServers: boolean;
  readonly port: () => number;
  /** Where cluster IPs come from; the API's own is the first address of the first range. */
  readonly serviceCidrs: readonly Cidr[];
  /** The ConfigMap that tells extension API servers how to know this one; where there is a proxy client. */
  readonly extensionAuthentication: SystemObject | undefined;
}

/** What has been deleted or changed comes back after this time at most, as with upstream's controllers. */
const keepInterval: Milliseconds = 10_000;
const withdrawalTimeout: Milliseconds = 2_000;
const retryDelay: Milliseconds = 1_000;
/** Name under which API servers own fields. */
const serverManager = 'kube-apiserver';

/** What every cluster has, from its first second on and for ever. Safe to run by several API servers at once. */
export class ClusterBootstrap {
  private readonly keeping: WorkLoop;
  private readonly leases: EndpointLeases | undefined;

  constructor(
    private readonly table: ResourceTable,
    private readonly writer: SystemWriter,
    private readonly cache: ObjectCache,
    private readonly options: BootstrapOptions,
    private readonly host: Host,
  ) {
    const pace = { name: 'cluster objects', interval: keepInterval, retryDelay };
    this.keeping = new WorkLoop(() => this.keep(), pace, host.timers, host.logger);
    if (!options.usesLeases) return;
    const leases = this.resource('coordination.k8s.io', 'v1', 'leases');
    this.leases = new EndpointLeases(
      leases,
      writer,
      cache,
      host.clock,
      options.advertiseAddress,
      options.hasPeerServers,
    );
  }

  /** Resolves when everything is there. From then on it is kept. */
  async start(): Promise<void> {
    await this.ensureAll('announce');
    this.keeping.startLater();
  }

  async stop(): Promise<void> {
    await this.keeping.stop();
    const { leases, host } = this;
    if (!leases) return;
    const withdrawn = leases
      .release()
      .then((others) => (others.length > 0 ? this.publishApi(others, 'announce') : undefined));
    await withDeadline(host.timers, withdrawalTimeout, (late) => unlessAborted(withdrawn, late)).catch(
      (error: unknown) => host.logger.warn('the endpoint stays until its lease expires', { error }),
    );
  }

  private async keep(): Promise<boolean> {
    await this.ensureAll('restore');
    return true;
  }

  private async ensureAll(purpose: Purpose): Promise<void> {
    const namespaces = this.resource('', 'v1', 'namespaces');
    const classes = this.resource('scheduling.k8s.io', 'v1', 'priorityclasses');
    const made = await Promise.all([
      ...systemNamespaces.map((name) => this.writer.ensure(namespaces, { metadata: { name } })),
      ...priorityClasses.map((object) => this.writer.ensure(classes, object)),
    ]);
    if (made.includes(true)) await this.cache.waitUntilFresh();
    const live = await this.leases?.renew();
    if (live) await this.publishApi(live, 'announce');
    else await this.publishApi([this.options.advertiseAddress], purpose);
    await this.publishServiceCidr();
    await this.trackLegacyTokens();
    await this.publishExtensionAuthentication();
    // At a start, the other servers may be about to renew their Leases. A single server looks only then: its data may be a backup of several.
    if (purpose === (this.options.hasPeerServers ? 'restore' : 'announce')) await this.pruneSlices(live ?? []);
  }

  private pruneSlices(live: readonly string[]): Promise<void> {
    return pruneServerSlices(
      this.resource('discovery.k8s.io', 'v1', 'endpointslices'),
      this.writer,
      this.cache,
      live,
    ).catch((error: unknown) => this.host.logger.warn('endpoints of a lost server not deleted', { error }));
  }

  /** `default/kubernetes`: how pods find the API. */
  private async publishApi(addresses: readonly string[], purpose: Purpose): Promise<void> {
    const { serviceCidrs, port, hasPeerServers } = this.options;
    const [primary] = serviceCidrs;
    invariant(primary !== undefined, 'there is a range of cluster IPs');
    const services = this.resource('', 'v1', 'services');
    await Promise.all([
      this.ensureService(services, kubernetesService(addressInCidr(primary, 1), port()), purpose),
      this.publish(this.resource('', 'v1', 'endpoints'), kubernetesEndpoints(addresses, port()), 'subsets', purpose),
      this.publish(
        this.resource('discovery.k8s.io', 'v1', 'endpointslices'),
        kubernetesEndpointSlice(addresses, port(), hasPeerServers ? serverSliceLabels : {}),
        'endpoints',
        purpose,
      ),
    ]);
  }

  /** `kubernetes`: the range of the cluster IPs, ready unless somebody else has said something about that. */
  private async publishServiceCidr(): Promise<void> {
    const info = this.resource('networking.k8s.io', 'v1', 'servicecidrs');
    const cidrs = this.options.serviceCidrs.map(({ text }) => text);
    const object = kubernetesServiceCidr(cidrs);
    await this.writer.ensure(info, object);
    await this.writer.repair(info, '', object.metadata.name, 'status', (current) => {
      const { spec, status } = current as ServiceCIDR;
      const isOurs = deepEqual(spec?.cidrs, cidrs);
      if (!isOurs || status?.conditions?.some(({ type }) => type === 'Ready')) return current;
      const conditions = [...(status?.conditions ?? []), serviceCidrReady(this.host.clock.now())];
      return { ...current, status: { ...status, conditions } } as ApiObject;
    });
  }

  /** Another API server that starts at the same moment may have the address already, and be about to make the service with it. */
  private async ensureService(services: ResourceInfo, service: SystemObject, purpose: Purpose): Promise<void> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        if (!(await this.writer.ensure(services, service))) await this.restoreService(services, service, purpose);
        return;
      } catch (error) {
        if (!isInvalid(error) || attempt === addressAttemptsMax) throw error;
        await this.host.timers.sleep(addressRetryDelay);
      }
    }
  }

  /** Each API server has a port of its own: to restore means to leave the one that another has announced. */
  private async restoreService(services: ResourceInfo, service: SystemObject, purpose: Purpose): Promise<void> {
    const { name, namespace = '' } = service.metadata;
    const { type, ports } = (service as unknown as Service).spec;
    await this.writer.repair(services, namespace, name, '', (current) => {
      const { spec } = current as Service;
      const anyTarget = purpose === 'restore' && !isTargetOfOthers(current);
      const compared = (list: Service['spec']['ports']) =>
        anyTarget ? list?.map((port) => ({ ...port, targetPort: undefined })) : list;
      const isSame = spec.type === type && deepEqual(compared(spec.ports), compared(ports));
      return isSame ? current : ({ ...current, spec: { ...spec, type, ports } } as ApiObject);
    });
  }

  private async publishExtensionAuthentication(): Promise<void> {
    const wanted = this.options.extensionAuthentication;
    if (wanted === undefined) return;
    const info = this.resource('', 'v1', 'configmaps');
    if (await this.writer.ensure(info, wanted)) return;
    const { name, namespace = '' } = wanted.metadata;
    await this.writer.repair(info, namespace, name, '', (current) => {
      const data = withOwnEntries((current as ConfigMap).data, wanted.data as Record<string, string>);
      return deepEqual(data, (current as ConfigMap).data) ? current : ({ ...current, data } as ApiObject);
    });
  }

  /** Since when uses of secrets with tokens are recorded: controllers that clean these up must know. */
  private async trackLegacyTokens(): Promise<void> {
    const info = this.resource('', 'v1', 'configmaps');
    const wanted = legacyTokenTracking(this.host.clock.now());
    if (await this.writer.ensure(info, wanted)) return;
    const { name, namespace = '' } = wanted.metadata;
    await this.writer.repair(info, namespace, name, '', (current) => {
      const { data } = current as ConfigMap;
      const isDay = /^\d{4}-\d\d-\d\d$/.test(data?.since ?? '') && parseTime(`${data?.since}T00:00:00Z`) !== undefined;
      return isDay ? current : ({ ...current, data: { ...data, ...(wanted.data as object) } } as ApiObject);
    });
  }

  /** To announce means to put the own address there. What another API server has announced since is restored by that one. */
  private async publish(info: ResourceInfo, object: SystemObject, field: string, purpose: Purpose): Promise<void> {
    if (await this.writer.ensure(info, object)) return;
    const { name, namespace = '' } = object.metadata;
    let isChanged = false;
    await this.writer.repair(info, namespace, name, '', (current) => {
      if (purpose === 'restore' && !isChangedByOthers(current, field)) return current;
      const fields = current as unknown as Record<string, unknown>;
      const labels = { ...current.metadata.labels, ...(object.metadata as ApiObject['metadata']).labels };
      const isSame = deepEqual(fields[field], object[field]) && deepEqual(fields.ports, object.ports);
      if (isSame && deepEqual(labels, current.metadata.labels)) return current;
      isChanged = true;
      return { ...current, ...object, metadata: { ...current.metadata, labels } } as ApiObject;
    });
    if (isChanged) this.host.logger.info('address of the API has changed', { resource: info.resource });
  }

  private resource(group: string, version: string, resource: string): ResourceInfo {
    return this.table.mustFind({ group, version, resource });
  }
}

/** The field is gone, or somebody who is no API server has written it last. */
function isChangedByOthers(object: ApiObject, field: string): boolean {
  if (!(field in object)) return true;
  const owners = (object.metadata.managedFields ?? []).filter(({ fieldsV1 }) => `f:${field}` in (fieldsV1 ?? {}));
  return owners.some(({ manager }) => manager !== serverManager);
}

/** Somebody who is no API server has written the service's `targetPort` last. */
function isTargetOfOthers({ metadata }: ApiObject): boolean {
  return (metadata.managedFields ?? []).some(
    ({ manager, fieldsV1 }) =>
      manager !== serverManager && JSON.stringify(fieldsV1?.['f:spec'] ?? {}).includes('"f:targetPort"'),
  );
}
