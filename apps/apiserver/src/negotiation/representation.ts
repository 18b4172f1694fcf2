import {
  ApiError,
  type ApiObject,
  apiVersionOf,
  badRequest,
  convertVersion,
  fieldErrorText,
  invalidValue,
  metadataStart,
  notAcceptable,
  type ResourceInfo,
  renderTable,
  type Status,
  unknownFailure,
} from '@orrery/api';
import type { Clock } from '@orrery/runtime';
import type { CachedObject } from '../cache/cached-object.ts';
import type { ApiResponse, ResponseBody } from '../http/api-response.ts';
import type { OutputForm } from './accept.ts';
import { ProtobufRepresentation, type ProtobufShape } from './protobuf-representation.ts';
import { prettyJson, yamlResponse } from './response-text.ts';

export interface ListMetadata {
  readonly resourceVersion: string;
  readonly continue?: string;
  readonly remainingItemCount?: number;
  readonly shardInfo?: { readonly selector: string };
}

export type WatchEventType = 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK' | 'ERROR';

/** How the objects of a resource are written for one request. */
export interface Representation {
  object(object: CachedObject, status?: number): ApiResponse;
  list(objects: readonly CachedObject[], metadata: ListMetadata): ApiResponse;
  readonly watchMediaType: string;
  /** One line or frame of a watch. */
  watchEvent(type: WatchEventType, object: CachedObject): Uint8Array;
  /** The last one of a watch that has failed. */
  watchError(status: Status): Uint8Array;
}

export interface RepresentationOptions {
  readonly info: ResourceInfo;
  readonly stored: ResourceInfo;
  readonly form: OutputForm;
  readonly clock: Clock;
  /** Query `includeObject`: how much of each object a table row carries. */
  readonly includeObject: string;
  readonly pretty: boolean;
}

/** The cheapest writer for what the client asked: the stored bytes as they are wherever that is possible. */
export function representationOf(options: RepresentationOptions): Representation {
  const { info, stored, form } = options;
  const bytesFit = info.group === stored.group && info.version === stored.version;
  const isAsStored = bytesFit && form.encoding !== 'yaml' && form.as === 'Object';
  const text = isAsStored && !options.pretty ? new StoredBytes(info) : new Rendered(options);
  return form.encoding === 'protobuf' ? new ProtobufRepresentation(text, protobufShape(options, isAsStored)) : text;
}

function protobufShape({ info, stored, form }: RepresentationOptions, isAsStored: boolean): ProtobufShape {
  if (form.as !== 'Object') {
    const list = { kind: 'PartialObjectMetadataList', apiVersion: `meta.k8s.io/${form.metaVersion}` };
    return { list, item: ({ object }) => partial(convertVersion(object, stored, info), form) };
  }
  const list = { kind: info.listKind, apiVersion: apiVersionOf(info) };
  return isAsStored ? { list } : { list, item: ({ object }) => convertVersion(object, stored, info) };
}

function partial({ metadata }: ApiObject, { metaVersion }: OutputForm): ApiObject {
  return { kind: 'PartialObjectMetadata', apiVersion: `meta.k8s.io/${metaVersion}`, metadata };
}

const encoder = new TextEncoder();
const firstItem = encoder.encode('{');
const nextItem = encoder.encode(',{');
const listEnd = encoder.encode(']}\n');
const lineEnd = encoder.encode('}\n');
const newline = encoder.encode('\n');
const eventHeads: Readonly<Record<WatchEventType, Uint8Array>> = {
  ADDED: encoder.encode('{"type":"ADDED","object":'),
  MODIFIED: encoder.encode('{"type":"MODIFIED","object":'),
  DELETED: encoder.encode('{"type":"DELETED","object":'),
  BOOKMARK: encoder.encode('{"type":"BOOKMARK","object":'),
  ERROR: encoder.encode('{"type":"ERROR","object":'),
};

/** A line of a watch around the JSON of its object. */
function watchLine(type: WatchEventType, object: Uint8Array): Uint8Array {
  return Buffer.concat([eventHeads[type], object, lineEnd]);
}

function errorLine(status: Status): Uint8Array {
  return watchLine('ERROR', encoder.encode(JSON.stringify(status)));
}

/** Bytes of items that are worth a copy in one piece; larger lists are sent from the cache's own. */
const joinedBytesMax = 32 * 1024 * 1024;

/** The items of a list that is asked for again and again: the cache hands out the same array until something changes. */
const joinedLists = new WeakMap<readonly CachedObject[], readonly Uint8Array[]>();

function itemPieces(objects: readonly CachedObject[], info: ResourceInfo): readonly Uint8Array[] {
  const known = joinedLists.get(objects);
  if (known) return known;
  // What an item begins with is cut off up to its metadata, but for its brace.
  const start = (bytes: Uint8Array) => (saysKind(info) ? 1 : Math.max(1, metadataStart(bytes)));
  const pieces = objects.flatMap(({ bytes }, index) => [
    index === 0 ? firstItem : nextItem,
    bytes.subarray(start(bytes)),
  ]);
  if (objects.reduce((sum, { bytes }) => sum + bytes.length, 0) > joinedBytesMax) return pieces;
  const joined = [Buffer.concat(pieces)];
  joinedLists.set(objects, joined);
  return joined;
}

/** The length of `itemPieces`. */
function itemsLength(objects: readonly CachedObject[], info: ResourceInfo): number {
  const cutOff = saysKind(info) ? 0 : JSON.stringify({ kind: info.kind, apiVersion: apiVersionOf(info) }).length - 1;
  const commas = Math.max(0, objects.length - 1);
  return objects.reduce((sum, { size }) => sum + size - cutOff, commas);
}

/** Items of a list of a built-in kind are without `kind` and `apiVersion`, as upstream's: the list says both. Custom resources have them. */
function saysKind({ custom }: ResourceInfo): boolean {
  return custom !== undefined;
}

function withoutKind({ kind: _kind, apiVersion: _apiVersion, ...rest }: ApiObject): object {
  return rest;
}

/** Then the lines of watches are forgotten: they would double the memory of every object and of the history. */
const linesBytesMax = 4 * 1024 * 1024;

/** Writes the cache's bytes without reading them. */
class StoredBytes implements Representation {
  /** One line serves all watchers of the same change. */
  private static lines = new WeakMap<CachedObject, { type: WatchEventType; line: Uint8Array }>();
  private static linesBytes = 0;
  readonly watchMediaType = 'application/json';
  readonly watchError = errorLine;

  constructor(private readonly info: ResourceInfo) {}

  object(object: CachedObject, status = 200): ApiResponse {
    return {
      status,
      contentType: 'application/json',
      body: [object.bytes, newline],
      object: object.shared,
      negotiated: {},
    };
  }

  list(objects: readonly CachedObject[], metadata: ListMetadata): ApiResponse {
    const { listKind } = this.info;
    const head = {
      kind: listKind,
      apiVersion: apiVersionOf(this.info),
      metadata: listMetadataOf(this.info, metadata),
      items: [],
    };
    const start = encoder.encode(JSON.stringify(head).slice(0, -2));
    let pieces: Uint8Array[] | undefined;
    const body = {
      [Symbol.iterator]: () => {
        pieces ??= [start, ...itemPieces(objects, this.info), listEnd];
        return pieces.values();
      },
    };
    const listBytes = start.length + itemsLength(objects, this.info) + listEnd.length;
    const sharedList = () =>
      objects.every(({ shared }) => shared) ? { ...head, items: objects.map(({ shared }) => shared) } : undefined;
    return { status: 200, contentType: 'application/json', body, sharedList, listBytes, negotiated: {} };
  }

  watchEvent(type: WatchEventType, object: CachedObject): Uint8Array {
    const known = StoredBytes.lines.get(object);
    if (known?.type === type) return known.line;
    const line = watchLine(type, object.bytes);
    StoredBytes.linesBytes += line.length;
    if (StoredBytes.linesBytes > linesBytesMax) {
      StoredBytes.lines = new WeakMap();
      StoredBytes.linesBytes = line.length;
    }
    StoredBytes.lines.set(object, { type, line });
    return line;
  }
}

/** Reads each object and writes it in another version, shape or encoding. */
class Rendered implements Representation {
  readonly watchMediaType = 'application/json';
  readonly watchError = errorLine;
  private columnsSent = false;

  constructor(private readonly options: RepresentationOptions) {}

  object(object: CachedObject, status = 200): ApiResponse {
    if (this.options.form.as === 'PartialObjectMetadataList') throw wrongShape(this.options);
    return this.respond(this.shaped(this.converted(object)), status);
  }

  list(objects: readonly CachedObject[], metadata: ListMetadata): ApiResponse {
    const { info, form } = this.options;
    if (form.as === 'PartialObjectMetadata') throw wrongShape(this.options);
    if (form.as === 'PartialObjectMetadataList') return this.metadataList(objects, metadata);
    const items = objects.map((object) => this.converted(object));
    if (form.as === 'Table') return this.respond(this.table(items, metadata), 200);
    const listed = saysKind(info) ? items : items.map(withoutKind);
    return this.respond(
      { kind: info.listKind, apiVersion: apiVersionOf(info), metadata: listMetadataOf(info, metadata), items: listed },
      200,
    );
  }

  watchEvent(type: WatchEventType, object: CachedObject): Uint8Array {
    const shaped = type === 'BOOKMARK' ? this.bookmark(object) : this.changed(object);
    return watchLine(type, encoder.encode(JSON.stringify(shaped)));
  }

  /** Holds one whole object at a time, and prints the list in pieces: a cluster's largest would not fit into one string. */
  private metadataList(objects: readonly CachedObject[], metadata: ListMetadata): ApiResponse {
    const { info, stored, form, pretty } = this.options;
    const head = { kind: 'PartialObjectMetadataList', apiVersion: `meta.k8s.io/${form.metaVersion}`, metadata };
    const items = objects.map((object) => partial(convertVersion(object.transient, stored, info), form));
    if (pretty || form.encoding === 'yaml') return this.respond({ ...head, items }, 200);
    return { status: 200, contentType: 'application/json', body: [...printedList(head, items)], negotiated: {} };
  }

  /** Of the tables in a watch only the first has columns. */
  private changed(object: CachedObject): unknown {
    const shaped = this.shaped(this.converted(object));
    if (this.options.form.as !== 'Table') return shaped;
    const bare = this.columnsSent;
    this.columnsSent = true;
    return bare ? { ...(shaped as object), columnDefinitions: null } : shaped;
  }

  private converted(object: CachedObject): ApiObject {
    return convertVersion(object.object, this.options.stored, this.options.info);
  }

  private shaped(object: ApiObject): unknown {
    switch (this.options.form.as) {
      case 'Object':
        return object;
      case 'Table':
        return this.table([object], { resourceVersion: object.metadata.resourceVersion });
      case 'PartialObjectMetadata':
      case 'PartialObjectMetadataList':
        return partial(object, this.options.form);
    }
  }

  /** A bookmark carries nothing but its metadata, in every shape. */
  private bookmark(object: CachedObject): unknown {
    const { form } = this.options;
    const { metadata } = object.object;
    if (form.as !== 'Table') return this.shaped(this.converted(object));
    const row = { cells: [], object: partial(object.object, form) };
    return {
      kind: 'Table',
      apiVersion: `meta.k8s.io/${form.metaVersion}`,
      metadata,
      columnDefinitions: null,
      rows: [row],
    };
  }

  private table(objects: readonly ApiObject[], metadata: ListMetadata): unknown {
    const { info, form, clock } = this.options;
    const includeObject = includeObjectOf(this.options.includeObject);
    const table = renderTable(info, objects, { nowMs: clock.now(), includeObject, listMetadata: metadata });
    const apiVersion = `meta.k8s.io/${form.metaVersion}`;
    if (form.metaVersion === 'v1' || includeObject !== 'Metadata') return { ...table, apiVersion };
    return {
      ...table,
      apiVersion,
      rows: table.rows.map((row) => ({ ...row, object: { ...(row.object as object), apiVersion } })),
    };
  }

  private respond(value: unknown, status: number): ApiResponse {
    if (this.options.form.encoding === 'yaml') {
      return { status, contentType: 'application/yaml', body: encoder.encode(yamlResponse(value)) };
    }
    const text = this.options.pretty ? prettyJson(value) : JSON.stringify(value);
    const body: ResponseBody = encoder.encode(`${text}\n`);
    return { status, contentType: 'application/json', body, negotiated: {} };
  }
}

const itemsPerPiece = 200;

function* printedList(head: object, items: readonly object[]): Generator<Uint8Array> {
  yield encoder.encode(JSON.stringify({ ...head, items: [] }).slice(0, -2));
  for (let at = 0; at < items.length; at += itemsPerPiece)
    yield encoder.encode((at === 0 ? '' : ',') + JSON.stringify(items.slice(at, at + itemsPerPiece)).slice(1, -1));
  yield listEnd;
}

/** Upstream's lists of custom resources are unstructured, and so keep an empty token. */
function listMetadataOf({ custom }: ResourceInfo, metadata: ListMetadata): ListMetadata {
  return custom === undefined ? metadata : { continue: '', ...metadata };
}

/** The error for the metadata of a list where there is one object, or the reverse. */
function wrongShape({ info, form }: RepresentationOptions): ApiError {
  const isList = form.as === 'PartialObjectMetadata';
  if (info.custom && !isList) return unknownFailure('content is not a list');
  const type = info.custom ? 'unstructured.Unstructured' : `${info.group.split('.')[0] || 'core'}.${info.kind}`;
  const message = `you requested ${form.as}, but the requested object is ${isList ? `a list (*${type}List)` : `not a list (*${type})`}`;
  return new ApiError({ ...notAcceptable([]).status, message });
}

/** Throws `BadRequest`. */
export function includeObjectOf(value: string): 'None' | 'Metadata' | 'Object' {
  if (value === '') return 'Metadata';
  if (value === 'None' || value === 'Metadata' || value === 'Object') return value;
  const error = invalidValue('includeObject', value, "must be 'Metadata', 'Object', 'None', or empty");
  throw badRequest(`Unable to convert to Table as requested: ${fieldErrorText(error)}`);
}
