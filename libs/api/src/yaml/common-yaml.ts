import { Findings } from '../errors/findings.ts';
import { JsonTally, requestSizeMax } from '../limits/json-size.ts';
import { setField } from '../object/set-field.ts';
import { copyJson } from '../schema/copy-json.ts';
import { isRecord } from '../schema/json-object.ts';
import { isBlank, keyAt, UncommonYaml, YamlCursor } from './yaml-cursor.ts';
import type { RepeatedKey, YamlDocument } from './yaml-document.ts';
import { beginsPlain, plainEnd, quotedEnd, readBlockScalar, readPlain, readQuoted } from './yaml-scalars.ts';
import { plainValue } from './yaml-schema.ts';

/**
 * Reads the first document in one pass and without a syntax tree, if it is YAML as manifests have it: block and flow collections, all kinds of
 * scalars, scalar keys, anchors, `<<` and `!!str`. As upstream, it does not mind how lines inside of brackets and quotes are indented. Throws
 * `SyntaxError` for too much nesting or aliasing.
 */
export function readCommonYaml(text: string, valuesMax: number): YamlDocument | UncommonYaml | 'tooManyValues' {
  try {
    return new CommonYamlReader(text.replaceAll('\r\n', '\n'), valuesMax).document();
  } catch (error) {
    if (error instanceof TooManyValues) return 'tooManyValues';
    if (error instanceof UncommonYaml) return error;
    throw error;
  }
}

class TooManyValues extends Error {}

/** What stands before a node of a block: nothing, `key:`, or an indicator behind which a collection may begin in the same line. */
type Lead = 'document' | 'key' | 'indicator';

const mergeKey = Symbol('<<');
type Key = string | typeof mergeKey;

/** A map while it is read. */
interface OpenMap {
  readonly fields: Record<string, unknown>;
  /** Fields that only `<<` has set: naming one is no repetition. */
  merged?: Set<string>;
}

/** YAML's limit for a key without `?`. */
const implicitKeyLengthMax = 1_024;
const anchorName = /[^\s,[\]{}:]+(?=[\s,\]}]|$)/y;

class CommonYamlReader {
  private readonly cursor: YamlCursor;
  /** `undefined` while the node of the anchor is read. */
  private readonly anchors = new Map<string, unknown>();
  private readonly aliased = new JsonTally();
  private readonly repeatedKeys = new Findings<RepeatedKey>();
  private values = 0;
  private depth = 0;

  constructor(
    text: string,
    private readonly valuesMax: number,
  ) {
    this.cursor = new YamlCursor(text);
  }

  document(): YamlDocument {
    const { cursor } = this;
    cursor.skip();
    if (cursor.character === '-' && cursor.endsDocument()) cursor.at += 3;
    else if (cursor.character === '.' && cursor.endsDocument()) throw cursor.uncommon();
    const value = this.blockNode(-1, 'document');
    cursor.skip();
    if (!cursor.endsDocument()) throw cursor.uncommon();
    return { value, repeatedKeys: this.repeatedKeys.items };
  }

  /** `parentIndent`: the column of the key or indicator that the node belongs to. */
  private blockNode(parentIndent: number, lead: Lead): unknown {
    const { cursor } = this;
    this.count();
    cursor.skip();
    if (cursor.character !== '&' || this.isOutside(parentIndent, lead)) return this.blockContent(parentIndent, lead);
    const name = this.anchor();
    return this.anchored(name, this.blockContent(parentIndent, lead === 'key' ? lead : 'document'));
  }

  private blockContent(parentIndent: number, lead: Lead): unknown {
    const { cursor } = this;
    if (this.isOutside(parentIndent, lead)) return null;
    const mayOpen = cursor.indent >= 0 || (lead === 'indicator' && cursor.text[cursor.at - 1] === ' ');
    if (mayOpen && cursor.isIndicator('-')) return this.blockList(this.openingColumn());
    if (mayOpen && (cursor.isIndicator('?') || this.colonAhead() >= 0)) return this.blockMap(this.openingColumn());
    const isText = this.takeStringTag();
    if (cursor.character === '|' || cursor.character === '>') return readBlockScalar(cursor, parentIndent);
    return this.flowContent(parentIndent, isText);
  }

  /** Does what comes next belong to a collection further out? A list may stand in the column of its key. */
  private isOutside(parentIndent: number, lead: Lead): boolean {
    const { cursor } = this;
    if (cursor.endsDocument()) return true;
    const { indent } = cursor;
    if (cursor.isIndentedByTab) throw cursor.uncommon();
    if (indent < 0 || indent > parentIndent) return false;
    return !(indent === parentIndent && lead === 'key' && cursor.isIndicator('-'));
  }

  /** Tabs do not indent. */
  private openingColumn(): number {
    const { text, at, column } = this.cursor;
    if (text.slice(at - column, at).includes('\t')) throw this.cursor.uncommon();
    return column;
  }

  /** Moves to the next entry of the collection in this column; false where it has ended. */
  private continues(column: number): boolean {
    const { cursor } = this;
    cursor.skip();
    if (cursor.endsDocument()) return false;
    const { indent } = cursor;
    if (indent < 0 || indent > column) throw cursor.uncommon();
    return indent === column;
  }

  private blockList(column: number): unknown[] {
    const list: unknown[] = [];
    this.descend();
    do {
      this.cursor.at += 1;
      list.push(this.blockNode(column, 'indicator'));
    } while (this.continues(column) && this.cursor.isIndicator('-'));
    this.depth -= 1;
    return list;
  }

  private blockMap(column: number): Record<string, unknown> {
    const { cursor } = this;
    const map: OpenMap = { fields: {} };
    this.descend();
    do {
      const isExplicit = cursor.isIndicator('?');
      const key = isExplicit ? this.explicitKey(map, column) : this.implicitKey(map);
      cursor.at += 1;
      this.put(map, key, this.blockNode(column, isExplicit ? 'indicator' : 'key'));
    } while (this.continues(column));
    this.depth -= 1;
    return map.fields;
  }

  /** Where the colon stands, if a key begins at the cursor; else -1. */
  private colonAhead(): number {
    const { cursor } = this;
    const { text, at } = cursor;
    if (!this.beginsQuoted() && !beginsPlain(cursor, false)) return -1;
    const colon = cursor.behindSpaces(this.beginsQuoted() ? quotedEnd(text, at) + 1 : plainEnd(text, at, false));
    const isKey = text[colon] === ':' && isBlank(text.charAt(colon + 1)) && colon - at <= implicitKeyLengthMax;
    return isKey && !text.slice(at, colon).includes('\n') ? colon : -1;
  }

  /** Leaves the cursor at the colon. */
  private implicitKey(map: OpenMap): Key {
    const colon = this.colonAhead();
    if (colon < 0) throw this.cursor.uncommon();
    const key = this.key(map, Infinity);
    this.cursor.at = colon;
    return key;
  }

  /** `? key`, as Go writes keys of more than 128 characters. Leaves the cursor at the colon. */
  private explicitKey(map: OpenMap, column: number): Key {
    const { cursor } = this;
    cursor.at = cursor.behindSpaces(cursor.at + 1);
    if (isBlank(cursor.character)) throw cursor.uncommon();
    const key = this.key(map, column);
    if (!this.continues(column) || !cursor.isIndicator(':')) throw cursor.uncommon();
    return key;
  }

  private key(map: OpenMap, parentIndent: number | undefined): Key {
    const { cursor } = this;
    const { text, at } = cursor;
    const value = this.scalar(parentIndent, false);
    if (value === '<<' && text[at] === '<') return mergeKey;
    const name = String(value ?? '');
    if (Object.hasOwn(map.fields, name) && !map.merged?.delete(name)) {
      this.repeatedKeys.add({ key: keyAt(text, at), line: cursor.line });
    }
    return name;
  }

  /** `<<` also sets the fields that stand before it; of several maps the first wins. */
  private put(map: OpenMap, key: Key, value: unknown): void {
    if (key !== mergeKey) {
      setField(map.fields, key, value);
      return;
    }
    map.merged ??= new Set();
    for (const source of Array.isArray(value) ? value.toReversed() : [value]) {
      if (!isRecord(source)) throw this.cursor.uncommon();
      for (const name of Object.keys(source)) {
        this.count();
        if (!Object.hasOwn(map.fields, name)) map.merged.add(name);
        setField(map.fields, name, source[name]);
      }
    }
  }

  private flowNode(): unknown {
    this.count();
    if (this.cursor.character !== '&') return this.flowContent(undefined, this.takeStringTag());
    const name = this.anchor();
    return this.anchored(name, this.flowContent(undefined, this.takeStringTag()));
  }

  /** `parentIndent` is `undefined` inside of brackets. */
  private flowContent(parentIndent: number | undefined, isText: boolean): unknown {
    const { character } = this.cursor;
    if (isText) return this.scalar(parentIndent, true);
    if (character === '[') return this.flowList();
    if (character === '{') return this.flowMap();
    return character === '*' ? this.alias() : this.scalar(parentIndent, false);
  }

  private flowList(): unknown[] {
    const list: unknown[] = [];
    this.flowEntries(']', () => list.push(this.flowNode()));
    return list;
  }

  private flowMap(): Record<string, unknown> {
    const { cursor } = this;
    const map: OpenMap = { fields: {} };
    this.flowEntries('}', () => {
      const key = this.key(map, undefined);
      cursor.at = cursor.behindSpaces(cursor.at);
      const hasColon = cursor.character === ':';
      if (hasColon) cursor.at += 1;
      cursor.skip();
      const hasValue = hasColon && !',}'.includes(cursor.character);
      if (!hasValue) this.count();
      this.put(map, key, hasValue ? this.flowNode() : null);
    });
    return map.fields;
  }

  private flowEntries(closing: string, readEntry: () => void): void {
    const { cursor } = this;
    this.descend();
    do {
      cursor.at += 1;
      cursor.skip();
      if (cursor.character === closing) break;
      readEntry();
      cursor.skip();
    } while (cursor.character === ',');
    if (cursor.character !== closing) throw cursor.uncommon();
    cursor.at += 1;
    this.depth -= 1;
  }

  private scalar(parentIndent: number | undefined, isText: boolean): unknown {
    const { cursor } = this;
    if (this.beginsQuoted()) return readQuoted(cursor);
    if (cursor.endsDocument() || !beginsPlain(cursor, parentIndent === undefined)) throw cursor.uncommon();
    const text = readPlain(cursor, parentIndent);
    const value = isText ? text : plainValue(text);
    if (value === undefined || text === '') throw cursor.uncommon();
    return value;
  }

  private beginsQuoted(): boolean {
    return this.cursor.character === '"' || this.cursor.character === "'";
  }

  private takeStringTag(): boolean {
    const { cursor } = this;
    if (cursor.character !== '!' || !cursor.text.startsWith('!!str ', cursor.at)) return false;
    cursor.at = cursor.behindSpaces(cursor.at + '!!str'.length);
    if (isBlank(cursor.character)) throw cursor.uncommon();
    return true;
  }

  private anchor(): string {
    const name = this.name();
    this.anchors.set(name, undefined);
    this.cursor.skip();
    return name;
  }

  /** An anchor of the same name inside of the node comes later in the text, and stays. */
  private anchored(name: string, value: unknown): unknown {
    if (this.anchors.get(name) === undefined) this.anchors.set(name, value);
    return value;
  }

  private alias(): unknown {
    const value = this.anchors.get(this.name());
    if (value === undefined) throw this.cursor.uncommon();
    const before = this.aliased.values;
    if (!this.aliased.add(value, this.depth)) {
      throw new SyntaxError(`yaml: document contains excessive aliasing: ${this.aliased.excess}`);
    }
    this.count(this.aliased.values - before - 1);
    return copyJson(value);
  }

  /** Behind `&` or `*`. */
  private name(): string {
    const { cursor } = this;
    anchorName.lastIndex = cursor.at + 1;
    const name = anchorName.exec(cursor.text)?.[0];
    if (name === undefined) throw cursor.uncommon();
    cursor.at = anchorName.lastIndex;
    return name;
  }

  private count(values = 1): void {
    this.values += values;
    if (this.values > this.valuesMax) throw new TooManyValues();
  }

  private descend(): void {
    this.depth += 1;
    if (this.depth > requestSizeMax.depth) throw new SyntaxError(`yaml: exceeded max depth of ${requestSizeMax.depth}`);
  }
}
