import type { CelLibrary, CelOverload } from '../library/cel-function.ts';

/** All functions of an environment by name and style of call. */
export class FunctionTable {
  private readonly byCall = new Map<string, CelOverload[]>();
  private readonly names = new Set<string>();
  private readonly reduced = new WeakMap<CelLibrary, FunctionTable>();

  constructor(readonly overloads: readonly CelOverload[]) {
    for (const overload of overloads) {
      const key = keyOf(overload.name, overload.member);
      this.byCall.getOrInsert(key, []).push(overload);
      this.names.add(overload.name);
    }
  }

  without(library: CelLibrary): FunctionTable {
    return this.reduced.getOrInsertComputed(
      library,
      () => new FunctionTable(this.overloads.filter((one) => !library.includes(one))),
    );
  }

  has(name: string): boolean {
    return this.names.has(name);
  }

  /** Overloads with that name that are called on a target, or without one. */
  of(name: string, member: boolean): readonly CelOverload[] {
    return this.byCall.get(keyOf(name, member)) ?? [];
  }
}

function keyOf(name: string, member: boolean): string {
  return member ? `.${name}` : name;
}
