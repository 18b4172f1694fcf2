import type { Draft, KeyToPath, ObjectKey, Pod, Secret } from '@orrery/api/objects';

/** Marks a placeholder, and names the object whose program would have created the Secret. */
const placeholderAnnotation = 'simulation.orrery.dev/placeholder-for';

const placeholderValue = Buffer.from('simulated').toString('base64');

interface SecretUse {
  readonly name?: string | undefined;
  readonly optional?: boolean;
  readonly items?: readonly Pick<KeyToPath, 'key'>[];
}

/** The Secrets without which the pod cannot start, each with the keys that it must have. */
export function requiredSecrets({ spec }: Pod): Map<string, string[]> {
  const inVolumes = (spec.volumes ?? []).flatMap(({ secret, projected }) => [
    secret && { ...secret, name: secret.secretName },
    ...(projected?.sources ?? []).map((source) => source.secret),
  ]);
  const inEnvironment = [...(spec.initContainers ?? []), ...spec.containers].flatMap(({ env = [], envFrom = [] }) => [
    ...envFrom.map(({ secretRef }) => secretRef),
    ...env.map(
      ({ valueFrom }) => valueFrom?.secretKeyRef && { ...valueFrom.secretKeyRef, items: [valueFrom.secretKeyRef] },
    ),
  ]);
  const uses: (SecretUse | undefined)[] = [...inVolumes, ...inEnvironment];
  const required = new Map<string, string[]>();
  for (const { name, optional, items = [] } of uses.filter((use) => use !== undefined)) {
    if (name && !optional) required.set(name, [...(required.get(name) ?? []), ...items.map(({ key }) => key)]);
  }
  return required;
}

/** `creator` is like `job/certificates`. */
export function newPlaceholder(key: ObjectKey, keys: readonly string[], creator: string): Draft<Secret> {
  return { metadata: { ...key, annotations: { [placeholderAnnotation]: creator } }, data: placeholderData(keys) };
}

/** The placeholder with the keys that another pod needs; `undefined` where it has them, or is a real Secret. */
export function completedPlaceholder(secret: Secret, keys: readonly string[]): Secret | undefined {
  if (secret.metadata.annotations?.[placeholderAnnotation] === undefined) return undefined;
  const missing = keys.filter((key) => !Object.hasOwn(secret.data ?? {}, key));
  return missing.length === 0 ? undefined : { ...secret, data: { ...secret.data, ...placeholderData(missing) } };
}

function placeholderData(keys: readonly string[]): Record<string, string> {
  return Object.fromEntries(keys.map((key) => [key, placeholderValue]));
}
