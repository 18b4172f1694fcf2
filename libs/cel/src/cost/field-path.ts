import type { CelType } from '../types/cel-type.ts';

/**
 * Where a value lies in the variables of an expression: the name of the variable, then fields, `@items`, `@keys` and `@values`. Empty for values
 * that the expression makes; their elements have paths of `@items` alone.
 *
 * Upstream keeps paths in slices that share memory: `l.from` and `l.to` behind the same `l` may overwrite each other's last name. The sizes that
 * are found then are not those of the right field, but which rules are cheap enough goes by them, so paths share memory here too.
 */
export class FieldPath {
  static readonly empty = new FieldPath([], 0, 0);

  private constructor(
    private readonly shared: string[],
    private readonly capacity: number,
    private readonly length: number,
  ) {}

  /** With one more name at its end: in place where there is room, else in a copy with twice the room. */
  with(name: string): FieldPath {
    const hasRoom = this.length < this.capacity;
    const shared = hasRoom ? this.shared : this.shared.slice(0, this.length);
    shared[this.length] = name;
    return new FieldPath(shared, hasRoom ? this.capacity : Math.max(1, 2 * this.capacity), this.length + 1);
  }

  /**
   * The type at the end of the path, and of more names behind it; `undefined` where there is none. The path starts in `root` whatever its first
   * name is: upstream knows `self` only.
   */
  typeIn(root: CelType, ...more: readonly string[]): CelType | undefined {
    if (this.length === 0) return undefined;
    let type: CelType | undefined = root;
    for (const name of [...this.shared.slice(1, this.length), ...more]) type = type && stepInto(type, name);
    return type;
  }
}

function stepInto(type: CelType, name: string): CelType | undefined {
  switch (type.kind) {
    case 'list':
      return name === '@items' || name === '@values' ? type.element : undefined;
    case 'map':
      if (name === '@keys') return type.key;
      return name === '@items' || name === '@values' || type.boundsSelections ? type.value : undefined;
    case 'object':
      return type.fields.get(name);
    default:
      return undefined;
  }
}
