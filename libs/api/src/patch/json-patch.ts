import { requestSizeMax, sizeExcess } from '../limits/json-size.ts';
import { deepEqual } from '../object/deep-equal.ts';
import { setField } from '../object/set-field.ts';
import { Draft } from './draft.ts';
import { isJsonArray, isJsonObject, type JsonArray, type JsonObject, type JsonValue } from './json-value.ts';
import { type KeyOrders, keepWrittenOrder } from './key-order.ts';
import { PatchError, PatchTestFailedError } from './patch-error.ts';

/** Upstream refuses longer patches. */
export const jsonPatchOperationsMax = 10_000;

/** Where a path ends: what holds its last part, the keys that lead there, and that part. */
interface Place {
  readonly container: JsonObject | JsonArray;
  readonly parents: readonly string[];
  readonly key: string;
}

/**
 * Applies an RFC 6902 patch. The document is not changed; parts that the patch does not touch are shared with the result.
 * Throws `PatchError`; either all operations apply or none. `orders`, those of the document, become those of the result.
 */
export function applyJsonPatch<T>(document: T, operations: unknown, orders?: KeyOrders): T {
  if (!isJsonArray(operations)) {
    throw malformed('json: cannot unmarshal object into Go value of type jsonpatch.Patch');
  }
  if (operations.length > jsonPatchOperationsMax) {
    throw new PatchError(
      'tooLarge',
      `The allowed maximum operations in a JSON patch is ${jsonPatchOperationsMax}, got ${operations.length}`,
    );
  }
  if (orders) noteOrders(orders, document, operations);
  const draft = new Draft(document as JsonValue, orders);
  for (const operation of operations) applyOperation(draft, operation);
  const excess = sizeExcess(draft.root, { depth: requestSizeMax.depth });
  if (excess !== undefined) throw malformed(`the patched object has ${excess}`);
  return draft.root as T;
}

const operationFields: ReadonlySet<string> = new Set(['op', 'path', 'from', 'value']);

/** What strict decoding says of a JSON patch: fields that operations do not have. */
export function jsonPatchFindings(operations: unknown): string[] {
  if (!isJsonArray(operations)) return [];
  return operations.flatMap((operation, index) =>
    Object.keys(isJsonObject(operation) ? operation : {})
      .filter((field) => !operationFields.has(field))
      .map((field) => `unknown field "[${index}].${field}"`),
  );
}

/** Upstream keeps added values as they are written, and sorts the keys of each object that an operation only reads. */
function noteOrders(orders: KeyOrders, document: unknown, operations: unknown): void {
  const sortAll = (part: JsonValue | undefined): void => {
    orders.delete(part);
    if (isContainer(part)) Object.values(part).forEach(sortAll);
  };
  const tested = new Set<JsonValue | undefined>();
  for (const { op, path, from, value } of operations as JsonObject[]) {
    keepWrittenOrder(orders, value);
    if (path === '') orders.delete(value);
    if (op !== 'test' && op !== 'copy') continue;
    let part = document as JsonValue | undefined;
    for (const key of String(op === 'test' ? path : from)
      .split('/')
      .slice(1)) {
      orders.delete(part);
      part = isContainer(part) ? child(part, unescapePart(key)) : undefined;
    }
    if (op === 'test') tested.add(part);
  }
  tested.forEach(sortAll);
}

function applyOperation(draft: Draft, operation: JsonValue): void {
  if (operation === null) throw inapplicable('Unexpected kind: unknown');
  if (!isJsonObject(operation)) throw malformed('json: cannot unmarshal into Go value of type jsonpatch.Operation');
  if (operation.op === undefined) throw inapplicable('Unexpected kind: unknown');
  const path = operation.path;
  if (typeof path !== 'string')
    throw inapplicable(`${operation.op ?? 'unknown'} operation failed to decode path: missing value`);
  if (path === '' && operation.op === 'replace')
    draft.root = isContainer(operation.value) ? operation.value : draft.root;
  else if (operation.op === 'add') add(draft, path, addedValue(operation));
  else if (operation.op === 'remove') remove(draft, path);
  else if (operation.op === 'replace') replace(draft, path, addedValue(operation));
  else if (operation.op === 'move') move(draft, fromOf(operation, 'move'), path);
  else if (operation.op === 'copy') copy(draft, fromOf(operation, 'copy'), path);
  else if (operation.op === 'test') test(draft.root, path, operation.value);
  else throw inapplicable(`Unexpected kind: ${operation.op ?? 'unknown'}`);
}

function add(draft: Draft, path: string, value: JsonValue): void {
  const place = find(draft.root, path);
  if (!place) throw inapplicable(`add operation does not apply: doc is missing path: "${path}": missing value`);
  addAt(draft, place, value, `error in add for path: '${path}'`);
}

function addAt(draft: Draft, { parents, key }: Place, value: JsonValue, about: string): void {
  const container = draft.writable(parents);
  if (!Array.isArray(container)) setField(container, key, value);
  else draft.splice(container, key === '-' ? container.length : indexOf(key, container.length, about), 0, value);
}

function remove(draft: Draft, path: string): void {
  const place = find(draft.root, path);
  if (!place) throw inapplicable(`remove operation does not apply: doc is missing path: "${path}": missing value`);
  removeAt(draft, place, `error in remove for path: '${path}'`);
}

function removeAt(draft: Draft, { parents, key }: Place, about: string): void {
  const container = draft.writable(parents);
  if (Array.isArray(container)) draft.splice(container, indexOf(key, container.length - 1, about), 1);
  else if (Object.hasOwn(container, key)) delete container[key];
  else throw inapplicable(`${about}: Unable to remove nonexistent key: ${key}: missing value`);
}

/** A missing member is added: upstream's library is laxer here than the RFC. */
function replace(draft: Draft, path: string, value: JsonValue): void {
  const place = find(draft.root, path);
  if (!place) throw inapplicable(`replace operation does not apply: doc is missing path: ${path}: missing value`);
  const container = draft.writable(place.parents);
  if (!Array.isArray(container)) {
    setField(container, place.key, value);
    return;
  }
  const index = placeInArray(place.key, container.length - 1);
  if (typeof index === 'string') {
    throw inapplicable(`replace operation does not apply: doc is missing key: ${path}: missing value`);
  }
  container[index] = value;
}

function move(draft: Draft, from: string, path: string): void {
  const place = find(draft.root, from);
  if (!place) throw inapplicable(`move operation does not apply: doc is missing from path: ${from}: missing value`);
  const about = `error in move for path: '${place.key}'`;
  const value = valueAt(place, about);
  removeAt(draft, place, about);
  const target = find(draft.root, path);
  if (!target)
    throw inapplicable(`move operation does not apply: doc is missing destination path: ${path}: missing value`);
  addAt(draft, target, value ?? null, `error in move for path: '${path}'`);
}

/** A missing member is copied as null, as upstream's library does. */
function copy(draft: Draft, from: string, path: string): void {
  const place = find(draft.root, from);
  if (!place) throw inapplicable(`copy operation does not apply: doc is missing from path: ${from}: missing value`);
  const value = valueAt(place, `error in copy for from: '${from}'`);
  const target = find(draft.root, path);
  if (!target)
    throw inapplicable(`copy operation does not apply: doc is missing destination path: ${path}: missing value`);
  addAt(draft, target, draft.copyOf(value ?? null), 'error while adding value during copy');
}

/** A missing key equals null, as upstream's library has it. */
function test(document: JsonValue, path: string, expected: JsonValue | undefined): void {
  const place = path === '' ? undefined : find(document, path);
  if (path !== '' && !place) {
    throw inapplicable(`test operation does not apply: is missing path: ${path}: missing value`);
  }
  const actual = place ? valueAt(place, `error in test for path: '${path}'`) : document;
  if (expected === undefined || !deepEqual(actual ?? null, expected)) {
    throw new PatchTestFailedError('notApplicable', `testing value ${path} failed: test failed`);
  }
}

function valueAt({ container, key }: Place, about: string): JsonValue | undefined {
  if (isJsonArray(container)) return container[indexOf(key, container.length - 1, about)];
  return Object.hasOwn(container, key) ? container[key] : undefined;
}

/** Walks to the container that holds the last part of the path; `undefined` where there is none. Upstream ignores what precedes the first slash. */
function find(document: JsonValue, path: string): Place | undefined {
  const parts = path.split('/', requestSizeMax.depth + 2);
  const [, ...parents] = path.includes('~') ? parts.map(unescapePart) : parts;
  const key = parents.pop();
  if (key === undefined || parents.length >= requestSizeMax.depth) return undefined;
  let container: JsonValue | undefined = document;
  for (const parent of parents) container = isContainer(container) ? child(container, parent) : undefined;
  return isContainer(container) ? { container, parents, key } : undefined;
}

function isContainer(value: JsonValue | undefined): value is JsonObject | JsonArray {
  return typeof value === 'object' && value !== null;
}

function child(container: JsonObject | JsonArray, key: string): JsonValue | undefined {
  if (isJsonArray(container)) return /^[+-]?\d+$/.test(key) ? container.at(Number(key)) : undefined;
  return Object.hasOwn(container, key) ? container[key] : undefined;
}

/** `about` says in upstream's words what failed. */
function indexOf(key: string, indexMax: number, about: string): number {
  const index = placeInArray(key, indexMax);
  if (typeof index === 'string') throw inapplicable(`${about}: ${index}`);
  return index;
}

/** The index that a key means, or what is wrong with it. Negative indexes count from the end, as in upstream's library. */
function placeInArray(key: string, indexMax: number): number | string {
  if (!/^[+-]?\d+$/.test(key)) return `strconv.Atoi: parsing ${JSON.stringify(key)}: invalid syntax`;
  const index = Number(key);
  if (index > indexMax || index < -(indexMax + 1)) {
    return `Unable to access invalid index: ${index}: invalid index referenced`;
  }
  return index < 0 ? index + indexMax + 1 : index;
}

function unescapePart(part: string): string {
  return part.replaceAll('~1', '/').replaceAll('~0', '~');
}

/** An operation without value adds null. */
function addedValue(operation: JsonObject): JsonValue {
  return operation.value ?? null;
}

function fromOf(operation: JsonObject, kind: string): string {
  if (typeof operation.from !== 'string')
    throw inapplicable(`${kind} operation failed to decode from: operation, missing from field: missing value`);
  return operation.from;
}

function malformed(message: string): PatchError {
  return new PatchError('malformed', message);
}

function inapplicable(message: string): PatchError {
  return new PatchError('notApplicable', message);
}
