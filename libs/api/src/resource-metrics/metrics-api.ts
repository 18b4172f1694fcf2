import {
  type ApiObject,
  booleanParameter,
  KubernetesRelease,
  methodNotAllowed,
  Node,
  notFound,
  Pod,
  type ReleaseChoice,
  type ResourceType,
  unknownResource,
} from '../objects.ts';
import { type Measured, nodeMetrics, podMetrics, toTable } from './metrics-objects.ts';
import type { Usages } from './usage.ts';

export const metricsGroup = 'metrics.k8s.io';
const route = /^(?:\/namespaces\/([a-z0-9-]+)(?=\/pods))?\/(nodes|pods)(?:\/([a-z0-9.-]+))?$/;

export const metricsResources = [
  { name: 'nodes', kind: 'NodeMetrics', namespaced: false },
  { name: 'pods', kind: 'PodMetrics', namespaced: true },
].map((resource) => ({ ...resource, singularName: '', verbs: ['get', 'list'] as const }));

/** All have the same fields. */
export function metricsVersions(choice: ReleaseChoice): string[] {
  return KubernetesRelease.of(choice).has('metricsApiIsStable') ? ['v1', 'v1beta1'] : ['v1beta1'];
}

export interface MetricsSelection {
  readonly namespace?: string;
  readonly labelSelector?: string;
  readonly fieldSelector?: string;
}

interface ObjectSource {
  list<T extends ApiObject>(type: ResourceType<T>, selection?: MetricsSelection): Promise<{ readonly items: T[] }>;
}

interface UsageSource {
  /** By node name. */
  of(nodes: readonly Node[]): Promise<ReadonlyMap<string, Usages>>;
}

/** The resource metrics API, whatever the transport. */
export class MetricsApi {
  constructor(
    private readonly api: ObjectSource,
    private readonly usages: UsageSource,
    private readonly versions: readonly string[],
  ) {}

  /** Throws `ApiError`. */
  async answer(
    method: string,
    { pathname, searchParams: query }: Pick<URL, 'pathname' | 'searchParams'>,
    accept = '',
  ): Promise<object> {
    const apiVersion = this.versions
      .map((version) => `${metricsGroup}/${version}`)
      .find((served) => `${pathname}/`.startsWith(`/apis/${served}/`));
    if (apiVersion === undefined) throw unknownResource();
    const path = pathname.slice(`/apis/${apiVersion}`.length).replace(/\/$/, '');
    if (path === '')
      return { kind: 'APIResourceList', apiVersion: 'v1', groupVersion: apiVersion, resources: metricsResources };
    const [, namespace, resource = '', name] = route.exec(path) ?? [];
    const { kind, namespaced } = metricsResources.find((one) => one.name === resource) ?? {};
    if (!kind || (namespaced && name && !namespace)) throw unknownResource();
    const verb = booleanParameter(query, 'watch') ? 'watch' : method.toLowerCase();
    if (verb !== 'get') throw methodNotAllowed({ group: metricsGroup, resource }, verb);
    const which = {
      ...(namespace && { namespace }),
      labelSelector: query.get('labelSelector') ?? '',
      fieldSelector: name ? `metadata.name=${name}` : (query.get('fieldSelector') ?? ''),
    };
    const found = await (namespaced ? this.pods(which) : this.nodes(which));
    if (name && found.length === 0)
      throw notFound({ group: metricsGroup, resource: kind.toLowerCase() }, namespace ? `${namespace}/${name}` : name);
    if (accept.includes('as=Table')) return toTable(found);
    const items = found.map(({ object }) => object);
    return name ? { kind, apiVersion, ...items[0] } : { kind: `${kind}List`, apiVersion, metadata: {}, items };
  }

  private async nodes(which: MetricsSelection): Promise<Measured[]> {
    const { items } = await this.api.list(Node, which);
    const usages = await this.usages.of(items);
    return items.flatMap((node) => nodeMetrics(node, usages.get(node.metadata.name)) ?? []);
  }

  private async pods(which: MetricsSelection): Promise<Measured[]> {
    const [pods, nodes] = await Promise.all([this.api.list(Pod, which), this.api.list(Node)]);
    const needed = new Set(pods.items.map(({ spec }) => spec.nodeName));
    const usages = await this.usages.of(nodes.items.filter(({ metadata }) => needed.has(metadata.name)));
    return pods.items.flatMap((pod) => podMetrics(pod, usages.get(pod.spec.nodeName ?? '')) ?? []);
  }
}
