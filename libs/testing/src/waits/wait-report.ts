import { inspect } from 'node:util';
import {
  type ApiObject,
  type Event,
  type GroupVersionResource,
  keyOf,
  keyText,
  type ObjectKey,
} from '@orrery/api/objects';
import type { RegistryEvent } from '@orrery/client';
import { registryv1 } from '@orrery/proto';

/** What a wait was looking at when it failed. */
export interface WaitState {
  readonly type: GroupVersionResource;
  /** `undefined`: it waits for all objects of the type. */
  readonly key: ObjectKey | undefined;
  /** Those that the condition was last called with. */
  readonly objects: readonly ApiObject[];
  /** The last change of every object in the cluster. */
  readonly changes: readonly RegistryEvent[];
  symptomOf(object: ApiObject): string | undefined;
}

/** Entries of one section. */
const entriesMax = 12;
/** Lines of one top-level field of the object. */
const fieldLinesMax = 50;
const lineLengthMax = 400;

/** The lines that explain a failed wait: the object's last state, what it owns, and the warning events of both. */
export function waitReport(state: WaitState): string[] {
  const { key, objects, changes } = state;
  const deleted = objects.length === 0 ? deletedObject(state) : undefined;
  const subjects = deleted ? [deleted] : objects;
  const existing = changes.filter((change) => !isDeletion(change)).map(({ object }) => object);
  const family = withOwned(
    subjects,
    changes.map(({ object }) => object),
  );
  const owned = existing.filter(({ metadata }) => family.has(metadata.uid) && isOwnedBy(metadata, family));
  const warnings = changes.map(({ object }) => object).filter(isWarning);
  // What should have created a missing object is not known: the warnings around it are the best lead.
  const [heading, relevant] =
    subjects.length === 0
      ? ['warnings in the cluster', warnings]
      : ['warnings', warnings.filter(({ involvedObject }) => family.has(involvedObject.uid ?? ''))];
  return [
    ...(key === undefined ? listState(state) : objectState(state, deleted)),
    ...section('owns', summaries(owned, state)),
    ...section(heading, [...new Set(relevant.toReversed().map(warningText))]),
  ].map((line) => (line.length > lineLengthMax ? `${line.slice(0, lineLengthMax)}…` : line));
}

/** A heading with its entries below it; nothing without entries. */
export function section(heading: string, entries: readonly string[]): string[] {
  return entries.length === 0 ? [] : [`${heading}:`, ...indented(firstOf(entries, entriesMax))];
}

function objectState({ type, objects: [object], changes }: WaitState, deleted: ApiObject | undefined): string[] {
  if (object !== undefined) return ['last state:', ...indented(fieldsOf(object))];
  if (deleted !== undefined) return ['last state, before it was deleted:', ...indented(fieldsOf(deleted))];
  const others = changes.filter((change) => isOfType(change, type) && !isDeletion(change));
  const names = others.map(({ event }) => keyText(event));
  return ['last state: not found', ...section(`existing ${type.resource}`, names)];
}

function listState(state: WaitState): string[] {
  const { objects } = state;
  return objects.length === 0
    ? ['last state: no objects']
    : section(`last state (${objects.length})`, summaries(objects, state));
}

function deletedObject({ type, key, changes }: WaitState): ApiObject | undefined {
  const isTheOne = (change: RegistryEvent) => isOfType(change, type) && keyText(change.event) === (key && keyText(key));
  return changes.find((change) => isDeletion(change) && isTheOne(change))?.object;
}

/** Status first: most conditions look at it. */
function fieldsOf(object: ApiObject): string[] {
  const { apiVersion: _, kind, metadata, status, ...rest } = object as ApiObject & { status?: unknown; data?: object };
  const { name, namespace, uid, managedFields, resourceVersion, ...telling } = metadata;
  const secrets = kind === 'Secret' && {
    data: Object.fromEntries(Object.keys(rest.data ?? {}).map((key) => [key, '…'])),
  };
  // kubectl's last-applied annotation repeats a Secret's data.
  const fields = { status, ...rest, ...secrets, metadata: secrets ? { ...telling, annotations: undefined } : telling };
  return Object.entries(fields)
    .filter(([, value]) => value !== undefined)
    .flatMap(([field, value]) => {
      const text = inspect(value, { depth: 12, breakLength: 110, compact: 8, maxStringLength: 200 });
      return firstOf(`${field}: ${text}`.split('\n'), fieldLinesMax);
    });
}

/** The uids of `roots` and of all that they own, directly or not. */
function withOwned(roots: readonly ApiObject[], all: readonly ApiObject[]): Set<string> {
  const uids = new Set(roots.map(({ metadata }) => metadata.uid));
  for (let before = -1; before !== uids.size;) {
    before = uids.size;
    for (const { metadata } of all) if (isOwnedBy(metadata, uids)) uids.add(metadata.uid);
  }
  return uids;
}

function isOwnedBy({ ownerReferences }: ApiObject['metadata'], uids: ReadonlySet<string>): boolean {
  return ownerReferences?.some(({ uid }) => uids.has(uid)) ?? false;
}

/** One line for each object, those with problems first. */
function summaries(objects: readonly ApiObject[], { symptomOf }: WaitState): string[] {
  return objects
    .map((object) => ({ object, symptom: symptomOf(object) }))
    .sort((a, b) => Number(b.symptom !== undefined) - Number(a.symptom !== undefined))
    .map(({ object, symptom }) => {
      const facts = [Reflect.get(object, 'status')?.phase, symptom].filter((fact) => typeof fact === 'string');
      return `${object.kind} ${keyText(keyOf(object))}${facts.length > 0 ? `: ${facts.join('; ')}` : ''}`;
    });
}

function isWarning(object: ApiObject): object is Event {
  return object.kind === 'Event' && object.apiVersion === 'v1' && (object as Event).type === 'Warning';
}

function warningText(event: Event): string {
  const { kind, namespace = '', name = '' } = event.involvedObject;
  const count = event.series?.count ?? event.count ?? 1;
  return `${kind} ${keyText({ namespace, name })}: ${reasonText(event)}${count > 1 ? ` (x${count})` : ''}`;
}

function reasonText({ reason, message }: { readonly reason?: string; readonly message?: string }): string {
  return [reason, message].filter(Boolean).join(': ').replaceAll(/\s+/g, ' ');
}

function isOfType({ event }: RegistryEvent, { group, resource }: GroupVersionResource): boolean {
  return event.group === group && event.resource === resource;
}

function isDeletion({ event }: RegistryEvent): boolean {
  return event.type === registryv1.Event_Type.TYPE_DELETED;
}

function firstOf(lines: readonly string[], count: number): readonly string[] {
  return lines.length <= count ? lines : [...lines.slice(0, count), `… ${lines.length - count} more`];
}

function indented(lines: readonly string[]): string[] {
  return lines.map((line) => `  ${line}`);
}
