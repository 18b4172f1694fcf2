import { type FieldError, forbiddenField } from '../../errors/field-error.ts';
import type { ObjectMeta, PersistentVolumeClaimTemplate } from '../../generated/kinds.ts';
import { asSent } from '../../schema/sent-empty.ts';
import { validateAnnotations, validateLabels } from '../object-meta/object-meta-validation.ts';
import { validateClaimSpec } from './claim-spec-validation.ts';

const templateMetadata: ReadonlySet<string> = new Set(['labels', 'annotations']);

/** A claim that is made together with its pod. */
export function validateClaimTemplate(template: PersistentVolumeClaimTemplate, path: string): FieldError[] {
  return [
    ...validateTemplateMeta(template.metadata, `${path}.metadata`),
    ...validateClaimSpec(template.spec ?? {}, `${path}.spec`),
  ];
}

/** Only labels and annotations pass from a template to its claims. */
export function validateTemplateMeta(metadata: Partial<ObjectMeta> = {}, path: string): FieldError[] {
  const surplus = Object.entries(asSent(metadata)).filter(
    ([field, value]) => !templateMetadata.has(field) && isSet(value),
  );
  return [
    ...validateAnnotations(metadata.annotations, `${path}.annotations`),
    ...validateLabels(metadata.labels, `${path}.labels`),
    // Upstream lowercases only the first letter of the Go field's name.
    ...surplus.map(([field]) => forbiddenField(`${path}.${field === 'uid' ? 'uID' : field}`, 'cannot be set')),
  ];
}

function isSet(value: unknown): boolean {
  return value !== undefined && value !== null && value !== '';
}
