import { ApiError, type ApiObject, codeOf, keyOf, keyText, type ResourceType, resourceType } from '@orrery/api/objects';
import type { ApiClient } from '@orrery/client';
import type { Operator } from '@orrery/operator';
import { differences } from '../faults/api-call.ts';

/** A version of a kind that is served, but not stored. */
export interface OtherVersion {
  readonly other: ResourceType<ApiObject>;
  readonly stored: ResourceType<ApiObject>;
}

export function otherVersions({ kinds }: Operator): OtherVersion[] {
  return kinds.flatMap(({ group, resource, kind, namespaced, definition }) => {
    const { versions } = definition.spec;
    const typeIn = (version = '') => resourceType(group, version, resource, { kind, namespaced });
    const stored = typeIn(versions.find(({ storage }) => storage)?.name);
    return versions
      .filter(({ served, storage }) => served && !storage)
      .map(({ name }) => ({ other: typeIn(name), stored }));
  });
}

/** Reads each object in the other version and writes it back as it is. Returns what that has changed outside of the metadata, if anything. */
export async function lossInRoundTrip(api: ApiClient, { other, stored }: OtherVersion): Promise<string | undefined> {
  for (const before of (await api.list(stored)).items) {
    const subject = `${before.kind} ${keyText(keyOf(before))}`;
    try {
      const after = await writtenBack(api, { other, stored }, before);
      const changes = after === undefined ? [] : differences(contentOf(before), contentOf(after), '');
      if (changes.length === 0) continue;
      return `${subject} now has ${changes.join(', ')}. Keep the fields that ${other.version} lacks in an annotation: write it in fromStored, and read it in toStored.`;
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      // A write that validation refuses loses nothing; a conversion that throws gives 500.
      if (codeOf(error) >= 500) return `${subject}: ${error.message}`;
    }
  }
  return undefined;
}

/** `undefined` where somebody else has changed the object meanwhile. */
async function writtenBack(
  api: ApiClient,
  { other, stored }: OtherVersion,
  before: ApiObject,
): Promise<ApiObject | undefined> {
  const read = await api.get(other, keyOf(before));
  if (read?.metadata.resourceVersion !== before.metadata.resourceVersion) return undefined;
  const { metadata } = await api.updateStatus(other, await api.update(other, read));
  const after = await api.get(stored, keyOf(before));
  return after?.metadata.resourceVersion === metadata.resourceVersion ? after : undefined;
}

function contentOf({ metadata: _, ...content }: ApiObject): object {
  return content;
}
