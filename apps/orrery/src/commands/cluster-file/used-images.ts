import { decodeObject, type Pod } from '@orrery/api/objects';
import type { UsedImage } from '@orrery/container-runtime';
import type { Snapshot } from '@orrery/control';
import { normalizeImageReference } from '@orrery/cri';
import { orElse } from '@orrery/runtime';

/** The images of pods, and of the pod templates in any kind of object. */
export function usedImages({ objects }: Snapshot): UsedImage[] {
  const used = new Map<string, string | undefined>();
  for (const { key, value } of objects) {
    if (!Buffer.from(value.buffer, value.byteOffset, value.length).includes('"containers":')) continue;
    const object = decodeObject<Pod>(value);
    // These show Orrery's own services, and run nothing.
    if (object.metadata.annotations?.['kubernetes.io/config.mirror']) continue;
    const { initContainerStatuses = [], containerStatuses = [] } = key.startsWith('/registry/core/pods/')
      ? (object.status ?? {})
      : {};
    for (const { name, image } of namedImages(object)) {
      const reference = fullReference(image);
      const status = [...initContainerStatuses, ...containerStatuses].find((one) => one.name === name);
      if (reference) used.set(reference, used.get(reference) || status?.imageID || undefined);
    }
  }
  return [...used].map(([reference, imageId]) => ({ reference, imageId }));
}

function* namedImages(value: unknown): Generator<{ readonly name?: string; readonly image?: unknown }> {
  if (typeof value !== 'object' || value === null) return;
  for (const [field, part] of Object.entries(value)) {
    if (!Array.isArray(part) || !/^(containers|initContainers|volumes)$/.test(field)) yield* namedImages(part);
    else for (const item of part) yield field === 'volumes' ? { image: item?.image?.reference } : Object(item);
  }
}

/** `undefined` for what names no image; a template may have anything there. */
function fullReference(image: unknown): string | undefined {
  return typeof image === 'string' ? orElse(() => normalizeImageReference(image), undefined) : undefined;
}
