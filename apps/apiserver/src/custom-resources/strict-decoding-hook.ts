import { type ApiObject, type CustomResourceDefinition, deepEqual, type ResourceInfo, strategyOf } from '@orrery/api';
import { needsLeniency, storedResource, strictDecodingAnnotation } from '@orrery/custom-resource';
import type { Work } from '@orrery/runtime';
import type { ObjectCache } from '../cache/object-cache.ts';
import type { Undo, WriteHook } from '../registry/write-hook.ts';
import { definitionGroup } from './definition-catalog.ts';

/** Tells a migration that breaks now from one that an earlier release let pass: see ADR 91. */
export class StrictDecodingHook implements WriteHook {
  constructor(private readonly cache: ObjectCache) {}

  beforeUpdate(info: ResourceInfo, object: ApiObject, old: ApiObject): Work<Undo[]> {
    if (info.group !== definitionGroup) return [];
    return this.annotate(info, object as CustomResourceDefinition, old as CustomResourceDefinition).then(() => []);
  }

  private async annotate(
    info: ResourceInfo,
    definition: CustomResourceDefinition,
    old: CustomResourceDefinition,
  ): Promise<void> {
    const { metadata } = definition;
    if (
      old.metadata.annotations?.[strictDecodingAnnotation] ||
      (await this.leavesFirstStaleObject(info, definition, old))
    )
      metadata.annotations = { ...metadata.annotations, [strictDecodingAnnotation]: 'true' };
  }

  private async leavesFirstStaleObject(
    info: ResourceInfo,
    definition: CustomResourceDefinition,
    old: CustomResourceDefinition,
  ) {
    if (deepEqual(definition.spec, old.spec)) return false;
    await this.cache.waitUntilFresh();
    const objects = this.cache.resource(old.spec.group, old.spec.names.plural).range('');
    const hasStale = (one: CustomResourceDefinition) => {
      const kind = storedResource(one)?.custom;
      return kind !== undefined && objects.some(({ object }) => needsLeniency(kind, object));
    };
    // Validation comes after the hooks, and an invalid schema cannot be compiled.
    const isValid = () => strategyOf(info).validateUpdate(definition, old, info).length === 0;
    return objects.length > 0 && isValid() && hasStale(definition) && !hasStale(old);
  }
}
