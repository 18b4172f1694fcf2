import { Findings } from '../errors/findings.ts';
import { goSyntax, goText, goTypeOf } from '../patch/go-text.ts';
import { isJsonArray, isJsonObject, type JsonValue } from '../patch/json-value.ts';
import { itemElement, itemProblem } from './list-items.ts';
import {
  deducedMergeSchema,
  type ListMergeSchema,
  type MapMergeSchema,
  type MergeSchema,
  resolveSchema,
  type ScalarMergeSchema,
} from './merge-schema.ts';
import { elementText, type PathElement } from './path-element.ts';

/** Stored objects may repeat a list's key; applied ones may not. */
type Duplicates = 'allowed' | 'rejected';

/** All that keeps a value from being merged by its schema, as upstream words it; `undefined` for a value that fits. */
export function misfitOf(schema: MergeSchema, value: unknown, duplicates: Duplicates): string | undefined {
  const check = new FitCheck(duplicates);
  check.value(schema, value);
  const { items } = check.findings;
  return items.length <= 1 ? items[0] : ['errors:', ...items].join('\n  ');
}

class FitCheck {
  readonly findings = new Findings();
  /** Field names, and for each list its current item. Only a finding turns them into text. */
  private readonly path: (string | (() => PathElement))[] = [];

  constructor(private readonly duplicates: Duplicates) {}

  value(schema: MergeSchema, value: unknown): void {
    if (value === null || value === undefined || schema === deducedMergeSchema || this.findings.isFull) return;
    const resolved = resolveSchema(schema, value);
    if (resolved.kind === 'scalar') this.report(scalarFinding(resolved, value));
    else if (resolved.kind === 'list' && isJsonArray(value)) this.list(resolved, value);
    else if (resolved.kind === 'map' && isJsonObject(value)) this.map(resolved, value);
    else this.report(`expected ${resolved.kind}, got &{${goText(value as JsonValue)}}`);
  }

  /** Ends at an item that nothing tells apart: what is below it has no path. */
  private list(schema: ListMergeSchema, list: readonly unknown[]): void {
    const { items, listType } = schema;
    const seen = listType !== 'atomic' && this.duplicates === 'rejected' ? new Set<PathElement>() : undefined;
    let index = 0;
    const element = () => (listType === 'atomic' ? `i:${index}` : itemElement(schema, list[index]));
    for (; index < list.length && !this.findings.isFull; index += 1) {
      const problem = listType === 'atomic' ? undefined : itemProblem(schema, list[index]);
      if (problem !== undefined) {
        this.report(`element ${index}: ${problem}`);
        return;
      }
      if (seen && seen.size === seen.add(element()).size)
        this.report(`duplicate entries for key ${elementText(element())}`);
      this.path.push(element);
      this.value(items, list[index]);
      this.path.pop();
    }
  }

  /** Ends at a field that is not declared, as upstream does. */
  private map(schema: MapMergeSchema, map: Readonly<Record<string, unknown>>): void {
    for (const key of Object.keys(map)) {
      if (map[key] === undefined) continue;
      const child = schema.field(key) ?? schema.values;
      this.path.push(key);
      if (child) this.value(child, map[key]);
      else this.report('field not declared in schema');
      this.path.pop();
      if (!child) return;
    }
  }

  private report(finding: string | undefined): void {
    if (finding === undefined || this.findings.isFull) return;
    const path = this.path.map((step) => (typeof step === 'string' ? `.${step}` : elementText(step()))).join('');
    this.findings.add(path === '' ? finding : `${path}: ${finding}`);
  }
}

function scalarFinding({ scalar }: ScalarMergeSchema, value: unknown): string | undefined {
  const shown = () => goText(value as JsonValue);
  switch (scalar) {
    case 'numeric':
      return typeof value === 'number' || typeof value === 'bigint'
        ? undefined
        : `expected numeric (int or float), got ${goTypeOf(value)}`;
    case 'string':
      return typeof value === 'string'
        ? undefined
        : `expected string, got &value.valueUnstructured{Value:${goSyntax(value)}}`;
    case 'boolean':
      return typeof value === 'boolean' ? undefined : `expected boolean, got &{${shown()}}`;
    case 'untyped':
      return typeof value === 'object' ? `expected any scalar, got &{${shown()}}` : undefined;
    default:
      return scalar satisfies never;
  }
}
