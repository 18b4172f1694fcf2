import { type ApiObject, deepEqual, finalizeErrorAnnotation } from '@orrery/api/objects';

/**
 * Whether an update only removes finalizers, or records why one stays. Webhooks do not judge it: an object that is older than a stricter rule could
 * otherwise never be deleted.
 */
export function isFinalizerRemoval(old: ApiObject, object: ApiObject): boolean {
  const [before = [], after = []] = [old.metadata.finalizers, object.metadata.finalizers];
  if (!after.every((name) => before.includes(name))) return false;
  const isDue = after.length < before.length || old.metadata.deletionTimestamp !== undefined;
  return isDue && deepEqual(judgedPart(old), judgedPart(object));
}

function judgedPart(object: ApiObject): object {
  const { finalizers: _, managedFields: __, annotations: all = {}, ...metadata } = object.metadata;
  const { [finalizeErrorAnnotation]: ___, ...annotations } = all;
  return { ...object, metadata: { ...metadata, annotations } };
}
