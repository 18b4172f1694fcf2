import { ApiError, type Node, type Pod, Quantity } from '@orrery/api/objects';
import { type ApiTransport, queryText } from '@orrery/client';
import type { Amounts, UsageSample, WorkloadRef } from './protocol.ts';
import { getJson, listPods, type PodSelection, podSelectionOf } from './workload-pods.ts';

/** Without a metrics API, each is one request for every sample. */
const kubeletsMax = 10;
const metricsApi = '/apis/metrics.k8s.io/v1beta1';

type Quantities = Readonly<Partial<Record<string, string | number>>>;
type Part = UsageSample['parts'][number];
/** The containers of each pod, by its name. */
type Measured = Map<string, Part[]>;

interface PodMetrics {
  readonly metadata: { readonly name: string };
  readonly containers: readonly { readonly name: string; readonly usage: Quantities }[];
}

interface Stats {
  readonly cpu?: { readonly usageNanoCores?: number };
  readonly memory?: { readonly workingSetBytes?: number };
}

interface Summary {
  readonly node: Stats;
  readonly pods: readonly {
    readonly podRef: { readonly name: string; readonly namespace: string };
    readonly containers: readonly (Stats & { readonly name: string })[];
  }[];
}

/** From the metrics API, or where that has nothing from the kubelets, with the user's permissions. Throws `ApiError` and `ApiUnreachableError`. */
export async function sampleUsage(api: ApiTransport, ref: WorkloadRef): Promise<UsageSample> {
  if (ref.resource === 'nodes') return sampleNode(api, ref.name);
  const selection = await podSelectionOf(api, ref);
  const pods = (await listPods(api, selection)).items.filter(({ status }) => status.phase === 'Running');
  const fromMetrics = await unlessRejected(podMetrics(api, selection));
  const measured = fromMetrics?.size ? fromMetrics : await podStats(api, pods);
  const found = pods.filter(({ metadata }) => measured.has(metadata.name));
  const parts = found.flatMap(({ metadata: { name } }) => {
    const containers = measured.get(name) ?? [];
    return ref.resource === 'pods' ? containers : [{ name, ...sumOf(containers) }];
  });
  const requests = found.flatMap(({ spec }) => spec.containers.map(({ resources }) => amountsOf(resources?.requests)));
  return {
    source: measured === fromMetrics ? 'metrics API' : 'kubelet',
    parts,
    reference: { name: 'requested', ...sumOf(requests) },
    unmeasured: pods.length - found.length,
  };
}

async function sampleNode(api: ApiTransport, name: string): Promise<UsageSample> {
  const node = await getJson<Node>(api, `/api/v1/nodes/${name}`);
  const metrics = await unlessRejected(getJson<{ usage?: Quantities }>(api, `${metricsApi}/nodes/${name}`));
  const used = metrics?.usage ? amountsOf(metrics.usage) : amountsIn((await summaryOf(api, name)).node);
  return {
    source: metrics?.usage ? 'metrics API' : 'kubelet',
    parts: [{ name, ...used }],
    reference: { name: 'allocatable', ...amountsOf(node.status.allocatable) },
    unmeasured: 0,
  };
}

async function podMetrics(api: ApiTransport, { namespace, ...selectors }: PodSelection): Promise<Measured> {
  const path = `${metricsApi}/namespaces/${namespace}/pods${queryText(selectors)}`;
  const { items = [] } = await getJson<{ items?: PodMetrics[] }>(api, path);
  return new Map(
    items.map(({ metadata, containers }) => [
      metadata.name,
      containers.map(({ name, usage }) => ({ name, ...amountsOf(usage) })),
    ]),
  );
}

/** Fails only where no kubelet responds. */
async function podStats(api: ApiTransport, pods: readonly Pod[]): Promise<Measured> {
  const nodes = [...new Set(pods.flatMap(({ spec }) => spec.nodeName ?? []))].slice(0, kubeletsMax);
  const results = await Promise.allSettled(nodes.map((node) => summaryOf(api, node)));
  const summaries = results.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
  if (summaries.length === 0 && results[0]?.status === 'rejected') throw results[0].reason;
  return new Map(
    summaries
      .flatMap((summary) => summary.pods)
      .filter(({ podRef }) => podRef.namespace === pods[0]?.metadata.namespace)
      .map(({ podRef, containers }) => [podRef.name, containers.map((one) => ({ name: one.name, ...amountsIn(one) }))]),
  );
}

function summaryOf(api: ApiTransport, node: string): Promise<Summary> {
  return getJson(api, `/api/v1/nodes/${encodeURIComponent(node)}/proxy/stats/summary?only_cpu_and_memory=true`);
}

function unlessRejected<T>(request: Promise<T>): Promise<T | undefined> {
  return request.catch((error: unknown) => {
    if (error instanceof ApiError) return undefined;
    throw error;
  });
}

function amountsOf({ cpu = 0, memory = 0 }: Quantities = {}): Amounts {
  return { cores: Quantity.tryParse(cpu)?.toFloat() ?? 0, bytes: Quantity.tryParse(memory)?.toFloat() ?? 0 };
}

function amountsIn({ cpu, memory }: Stats): Amounts {
  return { cores: (cpu?.usageNanoCores ?? 0) / 1e9, bytes: memory?.workingSetBytes ?? 0 };
}

function sumOf(parts: readonly Amounts[]): Amounts {
  const sum = (field: keyof Amounts): number => parts.reduce((total, part) => total + part[field], 0);
  return { cores: sum('cores'), bytes: sum('bytes') };
}
