import { isDeepStrictEqual } from 'node:util';
import { applyMergePatch } from '@orrery/api';
import { isRecord } from '@orrery/api/objects';
import { isManifestOf } from '../scenario/samples.ts';
import type { ManifestObject, Step } from '../scenario/scenario.ts';

/** What a user sets in a custom resource: its labels and annotations, and all top-level fields but the status. */
export type Content = Readonly<Record<string, unknown>>;

/** A new `spec` from the CRD's schema, or else a JSON merge patch. */
export interface Edit {
  readonly text: string;
  readonly spec?: unknown;
  readonly patch?: Content;
}

/** The metadata is as `steps` have written it, without what the operator has added. */
export function contentOf(stored: ManifestObject, steps: readonly Step[]): Content {
  const { labels, annotations } = steps
    .flatMap(({ objects }) => objects.filter((one) => isManifestOf(one, stored)))
    .reduce<Content>((all, { metadata }) => applyMergePatch(all, plainJson(metadata)), {});
  const unset = { apiVersion: undefined, kind: undefined, status: undefined };
  return plainJson({ ...stored, ...unset, metadata: { labels, annotations } });
}

export function edited(content: Content, { spec, patch }: Edit): Content {
  return patch ? applyMergePatch(content, patch) : plainJson({ ...content, spec });
}

/** With the type and the name of `object`. */
export function manifestWith({ apiVersion, kind, metadata }: ManifestObject, content: Content = {}): ManifestObject {
  const { namespace, name } = metadata;
  return plainJson({ apiVersion, kind, ...content, metadata: { ...(content.metadata as object), namespace, name } });
}

/** A JSON merge patch. It removes labels and annotations one by one, since others may have added theirs. */
export function patchBetween(from: Content, to: Content): Content {
  const withMaps = (content: Content) => ({
    ...content,
    metadata: { labels: {}, annotations: {}, ...(content.metadata as object) },
  });
  return difference(withMaps(from), withMaps(to));
}

/** `base` with the changes of both; `undefined` if they contradict each other. */
export function combined(base: Content, one: Content, other: Content): Content | undefined {
  let isConflict = false;
  const merge = (original: unknown, left: unknown, right: unknown): unknown => {
    if (isDeepStrictEqual(left, right) || isDeepStrictEqual(right, original)) return left;
    if (isDeepStrictEqual(left, original)) return right;
    const at = (key: string | number) => merge(Object(original)[key], Object(left)[key], Object(right)[key]);
    if (Array.isArray(left) && Array.isArray(right) && left.length === right.length)
      return left.map((_, index) => at(index));
    if (isRecord(left) && isRecord(right))
      return Object.fromEntries(Object.keys({ ...left, ...right }).map((key) => [key, at(key)]));
    isConflict = true;
    return undefined;
  };
  const result = merge(base, one, other) as Content;
  return isConflict ? undefined : plainJson(result);
}

/** Without `undefined` values. */
export function plainJson<T>(value: T): T {
  return JSON.parse(JSON.stringify(value));
}

function difference(from: Content, to: Content): Content {
  const changed = Object.keys({ ...from, ...to }).filter((key) => !isDeepStrictEqual(from[key], to[key]));
  return Object.fromEntries(
    changed.map((key) => {
      const [before, after] = [from[key], to[key]];
      return [key, isRecord(before) && isRecord(after) ? difference(before, after) : (after ?? null)];
    }),
  );
}
