import type { FieldWriter, ShownObject } from '../../src/objects/protocol.ts';

/** One line of YAML: `lead`, `key` and `value` in a row. */
export interface YamlLine {
  /** Indentation and dashes. */
  readonly lead: string;
  /** With its colon. */
  readonly key: string;
  readonly value: string;
  readonly type: 'string' | 'literal' | 'structure';
  /** As `orrery why` takes it. Absent on the further lines of a text. */
  readonly path?: string;
  /** The managers of the field, the last writer first. */
  readonly writers: readonly FieldWriter[];
}

type Fields = Readonly<Record<string, unknown>>;

/** A manager's `fieldsV1` at and below one field. An empty set owns the whole value. */
interface Claim {
  readonly writer: FieldWriter;
  readonly set: Fields;
}

/** The object without `managedFields`, which become the writers of each line. */
export function yamlLines({ apiVersion, kind, metadata, ...rest }: ShownObject): YamlLine[] {
  const { managedFields = [], ...shownMetadata } = metadata;
  const claims = managedFields
    .toSorted((a, b) => (b.time ?? '').localeCompare(a.time ?? ''))
    .flatMap((writer) =>
      isFields(writer.fieldsV1) && !isEmpty(writer.fieldsV1) ? { writer, set: writer.fieldsV1 } : [],
    );
  const lines: YamlLine[] = [];
  addChildren(lines, { apiVersion, kind, metadata: shownMetadata, ...rest }, '', '', '', claims);
  return lines;
}

export function lineText({ lead, key, value }: YamlLine): string {
  return lead + key + (key !== '' && value !== '' ? ' ' : '') + value;
}

export function yamlText(object: ShownObject): string {
  return `${yamlLines(object).map(lineText).join('\n')}\n`;
}

/** `firstLead` has the dashes of the lists that begin on the first line. */
function addChildren(
  lines: YamlLine[],
  value: object,
  firstLead: string,
  indent: string,
  path: string,
  claims: Claim[],
) {
  if (Array.isArray(value)) {
    for (const [index, item] of value.entries()) {
      const lead = `${index === 0 ? firstLead : indent}- `;
      const [itemPath, itemClaims] = [`${path}[${index}]`, below(claims, (set) => itemSet(set, item, index))];
      if (hasChildren(item)) addChildren(lines, item, lead, `${indent}  `, itemPath, itemClaims);
      else addScalar(lines, item, { lead, key: '', path: itemPath }, `${indent}  `, itemClaims);
    }
    return;
  }
  const entries = Object.entries(value).filter(([, child]) => child !== undefined);
  if (path !== '') entries.sort(([a], [b]) => (sortKey(a) < sortKey(b) ? -1 : 1));
  for (const [index, [name, child]] of entries.entries()) {
    const step = /^[\w$-]+$/.test(name) ? `${path === '' ? '' : '.'}${name}` : `[${JSON.stringify(name)}]`;
    const head = { lead: index === 0 ? firstLead : indent, key: `${scalarText(name)}:`, path: path + step };
    const childClaims = below(claims, (set) => set[`f:${name}`]);
    if (hasChildren(child)) {
      lines.push({ ...head, value: '', type: 'structure', writers: [] });
      addChildren(lines, child, `${indent}  `, `${indent}  `, head.path, childClaims);
    } else addScalar(lines, child, head, `${indent}  `, childClaims);
  }
}

/** Alphabetical as in kubectl, but what names a thing comes first. */
function sortKey(name: string): string {
  return name === 'name' || name === 'namespace' || name === 'type' ? ` ${name}` : `~${name}`;
}

function addScalar(
  lines: YamlLine[],
  value: unknown,
  head: Pick<YamlLine, 'lead' | 'key' | 'path'>,
  indent: string,
  claims: Claim[],
): void {
  const writers = claims.map(({ writer }) => writer);
  if (typeof value !== 'string') lines.push({ ...head, value: JSON.stringify(value), type: 'literal', writers });
  else if (!isBlock(value)) lines.push({ ...head, value: scalarText(value), type: 'string', writers });
  else {
    lines.push({ ...head, value: value.endsWith('\n') ? '|' : '|-', type: 'structure', writers });
    for (const text of value.replace(/\n$/, '').split('\n'))
      lines.push({ lead: text === '' ? '' : indent, key: '', value: text, type: 'string', writers: [] });
  }
}

function below(claims: Claim[], find: (set: Fields) => unknown): Claim[] {
  return claims.flatMap((claim) => {
    if (isEmpty(claim.set)) return claim;
    const set = find(claim.set);
    return isFields(set) ? { writer: claim.writer, set } : [];
  });
}

/** A list's items are named by their keys (`k:`), value (`v:`) or index (`i:`). */
function itemSet(set: Fields, item: unknown, index: number): unknown {
  if (!isFields(item)) return set[`v:${JSON.stringify(item)}`] ?? set[`i:${index}`];
  const name = Object.keys(set).find(
    (each) =>
      each.startsWith('k:') &&
      Object.entries(JSON.parse(each.slice(2))).every(([key, value]) => item[key] === undefined || item[key] === value),
  );
  return set[name ?? `i:${index}`];
}

/** Control characters, and those that are invisible or change the direction of text. */
const unprintable = /[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}\ufffe\uffff]/gu;
const keyword = /^(y|n|yes|no|on|off|true|false|null)$/i;
/** Words, and what begins with a digit but is no number: quantities, addresses, uids. */
const plain = /^([A-Za-z/_][\w./@=+,:() -]*|\d+([KMGT]i|[mkMGT%])|\d+(\.\d+){3}(\/\d+)?|[\da-f]{8}(-[\da-f]+){4})$/;

function scalarText(text: string): string {
  if (plain.test(text) && !keyword.test(text) && !/: |[: ]$/.test(text)) return text;
  const escaped = (unit: string) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return JSON.stringify(text).replace(unprintable, (character) => character.split('').map(escaped).join(''));
}

function isBlock(text: string): boolean {
  return text.includes('\n') && !/^\s|\s\n$| $|\t$/.test(text) && text.replace(/[\n\t]/g, '').search(unprintable) < 0;
}

function hasChildren(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !JSON.isRawJSON(value) && !isEmpty(value);
}

function isEmpty(value: object): boolean {
  for (const _ in value) return false;
  return true;
}

function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
