import { formatTime } from '@orrery/runtime';
import type { ApiObject, Node, Pod } from '../objects.ts';
import { containerKey, nodeKey, type Usage } from './usage.ts';

/** A NodeMetrics or PodMetrics without its kind, and its row in a table. */
export interface Measured {
  readonly object: { readonly metadata: object };
  readonly cells: readonly string[];
}

export function nodeMetrics(node: Node, usages: ReadonlyMap<string, Usage> | undefined): Measured | undefined {
  const usage = usages?.get(nodeKey);
  return usage && measured(node, [usage], { usage: quantities([usage]) });
}

/** None while a running container's usage is unknown: the rest would pass for all of it. */
export function podMetrics(pod: Pod, usages: ReadonlyMap<string, Usage> | undefined): Measured | undefined {
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status;
  const running = [...containerStatuses, ...initContainerStatuses].filter(({ state }) => state?.running);
  const found = running.flatMap(({ name }) => {
    const usage = usages?.get(containerKey(pod.metadata.namespace, pod.metadata.name, name));
    return usage ? [{ name, ...usage }] : [];
  });
  if (found.length < running.length) return undefined;
  return measured(pod, found, { containers: found.map((one) => ({ name: one.name, usage: quantities([one]) })) });
}

export function toTable(items: readonly Measured[]): object {
  const apiVersion = 'meta.k8s.io/v1';
  const formats = { Name: 'name', cpu: 'quantity', memory: 'quantity', Window: 'duration' };
  return {
    kind: 'Table',
    apiVersion,
    metadata: {},
    columnDefinitions: Object.entries(formats).map(([name, format]) => ({ name, type: 'string', format })),
    rows: items.map(({ cells, object }) => ({
      cells,
      object: { kind: 'PartialObjectMetadata', apiVersion, metadata: object.metadata },
    })),
  };
}

function measured(
  { metadata: { name, namespace, labels } }: ApiObject,
  parts: readonly Usage[],
  content: object,
): Measured | undefined {
  const [first] = parts;
  if (!first) return undefined;
  const timestamp = formatTime(first.at);
  const window = `${first.window / 1000}s`;
  const object = { metadata: { name, namespace, labels, creationTimestamp: timestamp }, timestamp, window, ...content };
  return { object, cells: [name, ...Object.values(quantities(parts)), window] };
}

function quantities(parts: readonly Usage[]): { cpu: string; memory: string } {
  const sum = (field: 'nanoCores' | 'memoryBytes') => parts.reduce((total, part) => total + part[field], 0);
  return { cpu: `${sum('nanoCores')}n`, memory: `${Math.ceil(sum('memoryBytes') / 1024)}Ki` };
}
