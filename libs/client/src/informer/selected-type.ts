import {
  type ApiObject,
  fieldsOf,
  isRecord,
  parseFieldSelector,
  parseLabelSelector,
  ResourceTable,
  type ResourceType,
} from '@orrery/api/objects';
import type { ChangeSelection } from '../change-feed/change-feed.ts';

/** Which objects of a kind the API server sends to a cache, and how much of each. */
export interface Selection {
  /** As for kubectl: `app=web,tier!=db`. */
  readonly labelSelector?: string;
  /** As for kubectl: `type=kubernetes.io/tls`. */
  readonly fieldSelector?: string;
  /** Only `metadata` of each object. */
  readonly metadataOnly?: boolean;
}

interface SelectedType<T extends ApiObject> extends ResourceType<T> {
  readonly selection: Selection;
  readonly wholeType: ResourceType<T>;
}

/** The type, carrying a selection that its informers apply. */
export function withSelection<T extends ApiObject>(type: ResourceType<T>, selection: Selection): ResourceType<T> {
  const selected: SelectedType<T> = {
    ...type,
    selection: { ...selectionOf(type), ...selection },
    wholeType: wholeTypeOf(type),
  };
  return selected;
}

export function selectionOf(type: ResourceType<ApiObject>): Selection | undefined {
  return (type as Partial<SelectedType<ApiObject>>).selection;
}

/** The type without its selection. */
export function wholeTypeOf<T extends ApiObject>(type: ResourceType<T>): ResourceType<T> {
  return (type as Partial<SelectedType<T>>).wholeType ?? type;
}

/** Whether a cache of the type can lack objects because of their labels or fields. */
export function hasSelector(type: ResourceType<ApiObject>): boolean {
  const selection = selectionOf(type);
  return Boolean(selection?.labelSelector || selection?.fieldSelector);
}

/** Predicts the API server's verdict on a whole object. */
export function selectionMatcher(
  { group, version, resource }: ResourceType<ApiObject>,
  { namespace = '', labelSelector = '', fieldSelector = '' }: ChangeSelection,
): (object: ApiObject) => boolean {
  const labels = parseLabelSelector(labelSelector);
  const fields = parseFieldSelector(fieldSelector);
  const builtIn = ResourceTable.ofAnyVersion().find(group, version, resource);
  const fieldsIn = (object: ApiObject) =>
    builtIn
      ? fieldsOf(builtIn, object)
      : Object.fromEntries(fields.requirements.map(({ field }) => [field, valueAt(object, field)]));
  return (object) =>
    (namespace === '' || object.metadata.namespace === namespace) &&
    labels.matches(object.metadata.labels) &&
    (fields.empty || fields.matches(fieldsIn(object)));
}

/** A selectable field of a custom resource is named by its path. */
function valueAt(object: ApiObject, path: string): string {
  return String(path.split('.').reduce<unknown>((at, name) => (isRecord(at) ? at[name] : undefined), object) ?? '');
}
