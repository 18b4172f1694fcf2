import { type CatalogueEntry, type FaultTool, faultCatalogue } from './fault-catalogue.ts';

type Name = keyof typeof faultCatalogue;
type Ids<One extends Name> = (typeof faultCatalogue)[One]['ids'];

/** What a tool calls its faults in plans and results. */
export type FaultId<Tool extends FaultTool> = {
  [One in Name]: Ids<One> extends Record<Tool, infer Id extends string> ? Id : never;
}[Name];

/** The names and aliases of a tool's faults. */
export type FaultSpelling<Tool extends FaultTool> = {
  [One in Name]: Tool extends keyof Ids<One> ? One | Ids<One>[keyof Ids<One>] : never;
}[Name];

const entries: Readonly<Record<string, CatalogueEntry>> = faultCatalogue;

/** The names of a tool's faults. With `spelling`, only of those that it means: `drift` means two, and an unknown word none. */
export function faultNames(tool: FaultTool, spelling?: string): string[] {
  const isMeant = (name: string) => spelling === undefined || [name, ...faultAliases(name)].includes(spelling);
  return Object.keys(entries).filter((name) => entries[name]?.ids[tool] !== undefined && isMeant(name));
}

export function faultAliases(name: string): string[] {
  return [...new Set(Object.values(entries[name]?.ids ?? {}))].filter((id) => id !== name);
}

export function faultSpellings<Tool extends FaultTool>(tool: Tool): FaultSpelling<Tool>[] {
  const names = faultNames(tool);
  return [...new Set([...names, ...names.flatMap(faultAliases)])] as FaultSpelling<Tool>[];
}

/** As `faultNames`, but the tool's ids. */
export function faultIds<Tool extends FaultTool>(tool: Tool, spelling?: string): FaultId<Tool>[] {
  return [...new Set(faultNames(tool, spelling).map((name) => entries[name]?.ids[tool] as FaultId<Tool>))];
}

/** The name to print for an id. A word that does not mean exactly one fault stays as it is. */
export function faultName(tool: FaultTool, id: string): string {
  const [name = id, ...others] = faultNames(tool, id);
  return others.length === 0 ? name : id;
}

export function faultEffect(name: string): string {
  return entries[name]?.effect ?? '';
}
