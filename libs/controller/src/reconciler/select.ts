import {
  type ApiObject,
  parseFieldSelector,
  parseLabelSelector,
  type ResourceType,
  SelectorError,
} from '@orrery/api/objects';
import { resourceName, type Selection, withSelection } from '@orrery/client';
import { checkOptionNames, checkResourceType, DeclarationError } from './declaration-error.ts';

/** A kind for `for`, `owns` or `watch`, of which the API server sends only the selected objects, or only their metadata. */
export function select(
  type: ResourceType<ApiObject>,
  selection: Selection & { readonly metadataOnly: true },
): ResourceType<ApiObject>;
export function select<K extends ResourceType<ApiObject>>(type: K, selection: Selection): K;
export function select(type: ResourceType<ApiObject>, selection: Selection): ResourceType<ApiObject> {
  checkResourceType('select', type);
  const subject = `select of ${resourceName(type)}`;
  checkOptionNames(subject, selection, ['labelSelector', 'fieldSelector', 'metadataOnly']);
  checkSelector(subject, selection.labelSelector, parseLabelSelector);
  checkSelector(subject, selection.fieldSelector, parseFieldSelector);
  return withSelection(type, selection);
}

function checkSelector(subject: string, selector: unknown, parse: (text: string) => unknown): void {
  if (selector === undefined) return;
  if (typeof selector !== 'string')
    throw new DeclarationError(`${subject} takes selectors as text, as kubectl does: 'app=web,tier!=db'`);
  try {
    parse(selector);
  } catch (error) {
    if (!(error instanceof SelectorError)) throw error;
    throw new DeclarationError(`${subject} has the invalid selector ${JSON.stringify(selector)}: ${error.message}`);
  }
}
