import { decodeObject, type Pod } from '@orrery/api/objects';
import type { Snapshot } from './snapshot-file.ts';

export function podsOf({ objects }: Pick<Snapshot, 'objects'>): Pod[] {
  return objects.flatMap(({ key, value }) => (key.startsWith('/registry/core/pods/') ? decodeObject<Pod>(value) : []));
}
