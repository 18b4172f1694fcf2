import { isDeepStrictEqual } from 'node:util';
import { isRecord } from '@orrery/api/objects';
import { SeededRandom } from '@orrery/runtime';
import { embeddedTypeOf } from './embedded-types.ts';
import { type Schema, sampleValues } from './sample-values.ts';

const name = 'explored';
const onLinux = { matchExpressions: [{ key: 'kubernetes.io/os', operator: 'In', values: ['linux'] }] };
/** Enough keys for the random order of a Go map to show. */
const manyKeys = Object.fromEntries([...'abcdef'].map((key) => [`${name}-${key}`, key]));

/** Values of Kubernetes' types that are valid, and leave pods running. */
const byType: Readonly<Record<string, object>> = {
  Affinity: { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, preference: onLinux }] } },
  Container: { name, image: 'one.invalid/sidecar:1' },
  EnvFromSource: { configMapRef: { name, optional: true } },
  EnvVar: { name: 'EXPLORED', value: 'one' },
  LabelSelector: { matchLabels: { [name]: 'one' } },
  Lifecycle: { preStop: { exec: { command: ['true'] } } },
  PodSecurityContext: { fsGroup: 2000 },
  Probe: { tcpSocket: { port: 8081 }, periodSeconds: 7 },
  ResourceRequirements: { requests: { cpu: '15m', memory: '65Mi' }, limits: { cpu: '1500m', memory: '1500Mi' } },
  SecurityContext: { runAsUser: 2000 },
  Toleration: { key: name, operator: 'Exists' },
  TopologySpreadConstraint: { maxSkew: 1, topologyKey: 'kubernetes.io/hostname', whenUnsatisfiable: 'ScheduleAnyway' },
  Volume: { name, configMap: { name, optional: true } },
};

/** By the end of a string field's path. */
const byPath: readonly (readonly [RegExp, readonly string[]])[] = [
  [/service\.?(spec\.)?type$/i, ['NodePort', 'LoadBalancer', 'ClusterIP']],
  [/(size|storage|memory|capacity)$/i, ['1Gi']],
  [/cpu$/i, ['500m']],
  [/(path|dir)$/i, ['/explored']],
  [/level$/i, ['debug']],
  [/(version|tag)$/i, ['1.2.3']],
  [/priorityClass(Name)?$/i, ['system-cluster-critical']],
  [/serviceAccount(Name)?$/i, ['default']],
];

/** What users would change the field at `path` to: fewer values than `sampleValues`, and more often valid ones. */
export function likelyValues(schema: Schema, path: string, current?: unknown): unknown[] {
  return candidates(schema, path, current).filter((value) => !isDeepStrictEqual(value, current));
}

function candidates(schema: Schema, path: string, current: unknown): readonly unknown[] {
  const simple = sampleValues(schema, path.slice(path.lastIndexOf('.') + 1), current);
  if (schema.enum || schema.type === 'boolean') return simple;
  // Two ports of a Service must differ.
  if (schema.type === 'integer' && /((?<![a-zA-Z])port|Port|PORT)s?(\.\w+)?$/.test(path))
    return [30_000 + Math.floor(new SeededRandom(path).next() * 2000)];
  if (schema.type === 'integer' || schema.type === 'number')
    return typeof current === 'number'
      ? simple
      : [...new Set([Math.min(Number(simple[0]) + 1, schema.maximum ?? Infinity), ...simple.slice(1)])];
  if (schema.type === 'array') return lists(schema, path, Array.isArray(current) ? current : []);
  if (schema.type !== 'string' && !schema['x-kubernetes-int-or-string'])
    return objects(schema, path, isRecord(current) ? current : undefined) ?? simple.slice(0, 1);
  const known = /\d/.test(String(current)) ? undefined : byPath.find(([pattern]) => pattern.test(path));
  return known?.[1] ?? simple.slice(0, 1);
}

function lists({ items = {} }: Schema, path: string, current: readonly unknown[]): unknown[] {
  const last = current.at(-1);
  const isCopied = isRecord(last) && typeof last.name === 'string' && !embeddedTypeOf(items);
  const added = isCopied ? [{ ...last, name: `${last.name}-2` }] : likelyValues(items, path).slice(0, 1);
  return [...added.map((item) => [...current, item]), ...(current.length > 0 ? [current.slice(0, -1)] : [])];
}

function objects(schema: Schema, path: string, current: Record<string, unknown> | undefined): unknown[] | undefined {
  const { properties, additionalProperties: values, required = [] } = schema;
  const known = byType[embeddedTypeOf(schema)?.name ?? ''];
  if (known && !current) return [known];
  if (properties) {
    if (current) return undefined;
    const needed = [...required, ...['name', 'value'].filter((field) => field in properties && required.length === 0)];
    const valueFor = (field: string) => likelyValues(properties[field] ?? {}, `${path}.${field}`)[0];
    return [Object.fromEntries(needed.map((field) => [field, valueFor(field)]))];
  }
  // The API server would prune any key.
  if (schema.type === 'object' && !values && !schema['x-kubernetes-preserve-unknown-fields']) return [{}];
  const schemaOfValues = typeof values === 'object' ? values : { type: 'string' };
  const [[key, value] = [], ...others] = Object.entries(current ?? {});
  const changed = key === undefined ? [] : likelyValues(schemaOfValues, `${path}.${key}`, value).slice(0, 1);
  const added = /nodeSelector$/i.test(path) ? { 'kubernetes.io/os': 'linux' } : manyKeys;
  if (schemaOfValues.type !== 'string' && changed.length === 0) return undefined;
  return [
    ...(schemaOfValues.type === 'string' ? [{ ...current, ...added }] : []),
    ...changed.map((one) => ({ ...current, [String(key)]: one })),
    ...(others.length > 0 ? [Object.fromEntries(others)] : []),
  ];
}
