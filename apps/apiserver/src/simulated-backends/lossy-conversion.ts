import { type ApiObject, apiVersionOf, copyJson, deepEqual, type ResourceInfo, unknownFailure } from '@orrery/api';

/** The fields of a custom resource that `version` lacks, and that a simulated conversion webhook therefore drops. */
function droppedFields({ custom }: ResourceInfo, version: string, object: ApiObject): string {
  const decoded = custom?.inVersion(version)?.decode({ ...copyJson(object) });
  return decoded?.unknownFields.join(', ') ?? '';
}

/** Reads succeed, because the garbage collector and the deletion of namespaces list objects in the preferred version. */
export function lossyReadWarning(info: ResourceInfo, stored: ApiObject): string | undefined {
  const dropped = droppedFields(info, info.version, stored);
  if (dropped === '') return undefined;
  return `${stored.kind} ${stored.metadata.name} is shown without ${dropped}, because its conversion webhook is simulated: read it as ${stored.apiVersion}`;
}

/**
 * Checks a write in the version of `info` whose conversion webhook is simulated. Throws where it would lose fields of the new or of the stored
 * object. For a change of metadata alone, such as the removal of a finalizer, it returns the object to store instead, which needs no conversion.
 */
export function checkSimulatedWrite(info: ResourceInfo, object: ApiObject, stored?: ApiObject): ApiObject | undefined {
  const { version, storage } = info;
  const unseen = stored && stored.apiVersion !== apiVersionOf(info) ? droppedFields(info, version, stored) : '';
  const dropped = unseen || (version === storage.version ? '' : droppedFields(info, storage.version, object));
  if (dropped === '') return undefined;
  if (stored && deepEqual(contentOf(info, stored), contentOf(info, object)))
    return { ...stored, metadata: object.metadata };
  throw unknownFailure(
    `conversion webhook for ${object.apiVersion}, Kind=${object.kind} failed: its pods are simulated, so the conversion would drop ${dropped}. ` +
      'Run the webhook with --run IMAGE=COMMAND, or set spec.conversion: {strategy: None} in the CRD to drop such fields',
  );
}

/** What the version of `info` shows of an object, without its metadata. */
function contentOf({ custom }: ResourceInfo, object: ApiObject): object {
  const copy = copyJson(object);
  custom?.coerce(copy);
  const { apiVersion: _, metadata: __, ...content } = copy;
  return content;
}
