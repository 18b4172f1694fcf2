import { createHash } from 'node:crypto';
import { type ApiObject, isReady, isRecord, type Pod, type Secret } from '@orrery/api/objects';
import { isProgressRecord } from './delayed-retries.ts';

/** The values of an object that two runs should agree on, by path: `spec.ports[http].port`. */
export type Fields = ReadonlyMap<string, string>;

/** Counters, free text, and what the cluster assigns. */
const incidental = new Set([
  'resourceVersion',
  'generation',
  'observedGeneration',
  'managedFields',
  'nodePort',
  'healthCheckNodePort',
  'pod-template-hash',
  'pod-template-generation',
  'controller-revision-hash',
  'deployment.kubernetes.io/revision',
  'endpoints.kubernetes.io/last-change-trigger-time',
  'deprecated.daemonset.template.generation',
]);
const placeholders: readonly (readonly [RegExp, string])[] = [
  [/\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)?/g, '<time>'],
  [/[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/g, '<uid>'],
  [/\b(10|127|172|192|198)(\.\d{1,3}){3}\b/g, '<ip>'],
  [/(?<![\w-])node-\d+\b/g, '<node>'],
];
const unixTime = /-(1[6-9]|2\d)\d{8}(?=-|$)/;

/** `Deployment default/web`. */
export function objectName({ kind, metadata: { namespace, name } }: ApiObject): string {
  return `${kind} ${namespace ? `${namespace}/` : ''}${name}`;
}

/** The same in each run: `Pod default/web-*` for a generated name. */
export function objectKey(object: ApiObject): string {
  const { name, generateName, labels } = object.metadata;
  const isGenerated = generateName && !labels?.['statefulset.kubernetes.io/pod-name'];
  const stable = isGenerated ? `${generateName.replace(`${labels?.['pod-template-hash']}-`, '')}*` : name;
  return objectName({
    ...object,
    metadata: { ...object.metadata, name: normalized(stable).replace(unixTime, '-<time>') },
  });
}

/** Its name has a Unix time, as those of scheduled Jobs and their pods do. How many there are depends on when one looks. */
export function isScheduled(key: string): boolean {
  return key.includes('-<time>');
}

export function fieldsOf(object: ApiObject, isCustom: boolean): Fields {
  const { labels, annotations, finalizers, ownerReferences, deletionTimestamp } = object.metadata;
  const metadata = {
    labels,
    annotations: object.kind === 'Secret' ? digests(annotations) : annotations,
    finalizers: finalizers?.toSorted().join(', '),
    ownerReferences: ownerReferences?.map(({ kind }) => kind).join(', '),
    deletionTimestamp: deletionTimestamp && 'set',
  };
  return new Map(leaves({ ...(isCustom ? object : builtInContent(object)), metadata }, ''));
}

/** The status of a built-in kind follows from its pods. */
function builtInContent(object: ApiObject): object {
  if (object.kind === 'Secret') return { ...object, data: digests((object as Secret).data) };
  if (object.kind !== 'Pod') return { ...object, status: undefined };
  const { spec, status } = object as Pod;
  const ready = status.conditions && isReady({ status });
  const containers = spec.containers.map(({ volumeMounts: _, ...container }) => container);
  return { spec: { containers }, status: { phase: status.phase, ready } };
}

/** Reports end up in CI logs. */
function digests(values: Readonly<Record<string, string>> = {}): Record<string, string> {
  const digest = (value: string) => `sha256:${createHash('sha256').update(value).digest('hex').slice(0, 8)}`;
  return Object.fromEntries(
    Object.entries(values).map(([key, value]) => [key, normalized(value) === '<time>' ? value : digest(value)]),
  );
}

/** An empty value counts as none, as it does in Go. */
function* leaves(value: unknown, path: string): Iterable<[string, string]> {
  if (Array.isArray(value)) {
    const names = value.map((item) => (isRecord(item) ? (item.name ?? item.type) : undefined));
    const isNamed = names.every((name) => typeof name === 'string') && new Set(names).size === names.length;
    for (const [index, item] of value.entries())
      yield* leaves(item, `${path}[${isNamed ? normalized(String(names[index])) : index}]`);
  } else if (isRecord(value)) {
    for (const [key, item] of Object.entries(value)) {
      if (incidental.has(key) || (key === 'message' && path.startsWith('status'))) continue;
      if (isProgressRecord(item) || (key === 'kopf' && path === 'status')) continue;
      yield* leaves(item, path === '' ? key : `${path}.${normalized(key)}`);
    }
  } else if (value !== undefined && value !== null && value !== '') yield [path, normalized(String(value))];
}

function normalized(text: string): string {
  return placeholders.reduce((all, [pattern, placeholder]) => all.replace(pattern, placeholder), text);
}
