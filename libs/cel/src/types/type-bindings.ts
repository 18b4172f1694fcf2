import { type CelType, types } from './cel-type.ts';

/** What the parameters of signatures stand for, as far as the checker knows by now. */
export class TypeBindings {
  /** Has a parameter that stood for a known type become `dyn`? */
  isWidened = false;
  private bound = new Map<string, CelType>();
  private created = 0;

  /** A parameter that nothing else uses. */
  fresh(): CelType {
    this.created += 1;
    return types.parameter(`_var${this.created - 1}`);
  }

  /** Can a value of `found` be used as `wanted`? Binds parameters of both; leaves no trace where the answer is no. */
  assign(wanted: CelType, found: CelType): boolean {
    const before = new Map(this.bound);
    if (this.unify(wanted, found)) return true;
    this.bound = before;
    return false;
  }

  assignAll(wanted: readonly CelType[], found: readonly CelType[]): boolean {
    const before = new Map(this.bound);
    if (wanted.every((type, index) => this.unify(type, found[index] ?? types.error))) return true;
    this.bound = before;
    return false;
  }

  /** The type with its parameters replaced; a parameter that nothing has bound becomes `dyn` where `final`. */
  resolve(type: CelType, final = false): CelType {
    switch (type.kind) {
      case 'parameter': {
        const bound = this.bound.get(type.name);
        if (bound !== undefined) return this.resolve(bound, final);
        return final ? types.dyn : type;
      }
      case 'list':
        return { ...type, element: this.resolve(type.element, final) };
      case 'map':
        return { ...type, key: this.resolve(type.key, final), value: this.resolve(type.value, final) };
      case 'optional':
        return types.optional(this.resolve(type.element, final));
      case 'type':
        return types.type(this.resolve(type.of, final));
      default:
        return type;
    }
  }

  private unify(wanted: CelType, found: CelType): boolean {
    if (this.shallow(wanted) === this.shallow(found)) return true;
    if (wanted.kind === 'parameter') return this.bind(wanted.name, found);
    if (found.kind === 'parameter') return this.bind(found.name, wanted);
    if (isLoose(wanted) || isLoose(found)) return true;
    if (wanted.kind !== found.kind) return isNullable(wanted, found) || isNullable(found, wanted);
    return this.unifySame(wanted, found);
  }

  private unifySame(wanted: CelType, found: CelType): boolean {
    if (wanted.kind === 'list' && found.kind === 'list') return this.unify(wanted.element, found.element);
    if (wanted.kind === 'optional' && found.kind === 'optional') return this.unify(wanted.element, found.element);
    if (wanted.kind === 'map' && found.kind === 'map') {
      return this.unify(wanted.key, found.key) && this.unify(wanted.value, found.value);
    }
    if (wanted.kind === 'object' && found.kind === 'object') return wanted.name === found.name;
    if (wanted.kind === 'opaque' && found.kind === 'opaque') return wanted.name === found.name;
    return true;
  }

  private shallow(type: CelType): CelType {
    let current = type;
    while (current.kind === 'parameter') {
      const bound = this.bound.get(current.name);
      if (bound === undefined) return current;
      current = bound;
    }
    return current;
  }

  /** A parameter that is bound already takes the more general of the two types. */
  private bind(name: string, type: CelType): boolean {
    const known = this.bound.get(name);
    if (known !== undefined && !this.unify(known, type)) return false;
    const general = known === undefined ? type : moreGeneral(type, known);
    if (this.contains(general, name)) return known !== undefined;
    this.isWidened ||= known !== undefined && !covers(known, general);
    this.bound.set(name, general);
    return true;
  }

  private contains(current: CelType, name: string): boolean {
    switch (current.kind) {
      case 'parameter':
        return current.name === name || this.contains(this.bound.get(current.name) ?? types.dyn, name);
      case 'list':
      case 'optional':
        return this.contains(current.element, name);
      case 'map':
        return this.contains(current.key, name) || this.contains(current.value, name);
      case 'type':
        return this.contains(current.of, name);
      default:
        return false;
    }
  }
}

/** Of two types that can be assigned to each other. */
export function moreGeneral(first: CelType, second: CelType): CelType {
  return covers(first, second) ? first : second;
}

function covers(type: CelType, other: CelType): boolean {
  if (type.kind === 'dyn' || type.kind === 'parameter') return true;
  if (type.kind !== other.kind) return false;
  if ('element' in type && 'element' in other) return covers(type.element, other.element);
  return !('key' in type && 'key' in other) || (covers(type.key, other.key) && covers(type.value, other.value));
}

function isLoose(type: CelType): boolean {
  return type.kind === 'dyn' || type.kind === 'error';
}

/** Null is a value of types that are messages in protobuf, and of all types with a name of their own. */
function isNullable(type: CelType, other: CelType): boolean {
  if (other.kind !== 'null') return false;
  return ['object', 'opaque', 'optional', 'timestamp', 'duration'].includes(type.kind);
}

/** Is the type known only when the expression runs? */
export function isDynamic(type: CelType): boolean {
  return isLoose(type);
}
