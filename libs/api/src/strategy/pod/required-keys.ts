import type { KeyToPath, PodSpec } from '../../generated/kinds.ts';

interface Use {
  readonly name?: string | undefined;
  readonly optional?: boolean;
  readonly items?: readonly Pick<KeyToPath, 'key'>[];
}

/** The Secrets or ConfigMaps without which a pod cannot start, each with the keys that it must have. */
export function requiredKeys(spec: PodSpec, of: 'secret' | 'configMap'): Map<string, string[]> {
  const inVolumes = (spec.volumes ?? []).flatMap(({ secret, configMap, projected }) => [
    of === 'configMap' ? configMap : secret && { ...secret, name: secret.secretName },
    ...(projected?.sources ?? []).map((source) => source[of]),
  ]);
  const inEnvironment = [...(spec.initContainers ?? []), ...spec.containers].flatMap(({ env = [], envFrom = [] }) => [
    ...envFrom.map((source) => source[`${of}Ref`]),
    ...env.map(({ valueFrom }) => valueFrom?.[`${of}KeyRef`]).map((key) => key && { ...key, items: [key] }),
  ]);
  const uses: (Use | undefined)[] = [...inVolumes, ...inEnvironment];
  const required = new Map<string, string[]>();
  for (const { name, optional, items = [] } of uses.filter((use) => use !== undefined)) {
    if (name && !optional) required.set(name, [...(required.get(name) ?? []), ...items.map(({ key }) => key)]);
  }
  return required;
}
