import type { ApiObject } from '../../resource/resource-type.ts';

/** For kinds whose status subresource cannot change metadata. Changes `object`. */
export function keepMetadata({ metadata }: ApiObject, old: ApiObject): void {
  for (const name of ['deletionTimestamp', 'labels', 'annotations', 'finalizers', 'ownerReferences'] as const) {
    if (old.metadata[name] === undefined) delete metadata[name];
    else Object.assign(metadata, { [name]: old.metadata[name] });
  }
}

/** As `keepMetadata`, for kinds that ignore the rest of it too. */
export function keepAllMetadata(object: ApiObject, old: ApiObject): void {
  const { managedFields: _, ...kept } = old.metadata;
  const { managedFields } = object.metadata;
  object.metadata = { ...kept, ...(managedFields && { managedFields }) };
}
