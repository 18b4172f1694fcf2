import {
  type CustomResourceDefinition,
  type GroupVersionResource,
  type KubernetesRelease,
  ResourceTable,
} from '@orrery/api/objects';
import { type CelSchema, type CelType, typeOfKind, typeOfSchema } from '@orrery/cel';

export interface TypedKind extends GroupVersionResource {
  readonly kind: string;
  /** `undefined` without a schema. */
  type(): CelType | undefined;
}

export function builtInKinds(release: KubernetesRelease): TypedKind[] {
  return ResourceTable.builtIn(release)
    .all()
    .map((row) => ({
      ...row,
      type: () => (row.typeName === '' ? undefined : typeOfKind(row.typeName, release.types)),
    }));
}

export function customKinds({ spec: { group, names, versions } }: CustomResourceDefinition): TypedKind[] {
  const { kind, plural: resource } = names;
  return versions
    .filter(({ served }) => served)
    .map(({ name: version, schema }) => ({
      group,
      version,
      resource,
      kind,
      type: () => typeOfSchema((schema?.openAPIV3Schema ?? {}) as CelSchema, { isRoot: true, name: kind }),
    }));
}
