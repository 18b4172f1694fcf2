import { type ApiObject, parseLabelSelector, type ResourceType } from '@orrery/api/objects';
import { resourceName, selectionOf } from '@orrery/client';
import { DeclarationError } from '../reconciler/declaration-error.ts';

type Labels = Record<string, string>;

/** The labels of a child, with those added that its kind's selector requires. Throws if the given ones contradict it. */
export function selectionLabels(type: ResourceType<ApiObject>, given: Labels | undefined): Labels | undefined {
  const text = selectionOf(type)?.labelSelector;
  if (!text) return given;
  const selector = parseLabelSelector(text);
  const required = selector.requirements.filter(({ operator }) => ['=', '==', 'in', 'exists'].includes(operator));
  const labels = { ...Object.fromEntries(required.map(({ key, values: [value = ''] }) => [key, value])), ...given };
  if (selector.matches(labels)) return labels;
  throw new DeclarationError(
    `the labels ${JSON.stringify(labels)} do not match the selector "${text}" of the owned ${resourceName(type)}: change either`,
  );
}
