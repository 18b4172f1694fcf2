import { type FieldPath, type PathElement, sortElements } from './path-element.ts';

/**
 * A set of paths into an object, as a tree. A path in the set says nothing about the paths above or below it. Operations give new
 * sets, which share branches with the old ones; only `insert`, `add` and `attach` change a set, while it is being made.
 */
export class FieldSet {
  /** Both are made when something comes in: most sets have only one of them, and comparing objects makes many that stay empty. */
  private ownMembers: Set<PathElement> | undefined = undefined;
  private ownChildren: Map<PathElement, FieldSet> | undefined = undefined;

  static of(...paths: readonly FieldPath[]): FieldSet {
    const set = new FieldSet();
    for (const path of paths) set.insert(path);
    return set;
  }

  /** In time linear in all of them, where one `union` after another would copy the first ones again and again. */
  static unionOf(sets: readonly FieldSet[]): FieldSet {
    if (sets.length <= 1) return sets[0] ?? new FieldSet();
    const result = new FieldSet();
    for (const set of sets) for (const element of set.members) result.add(element);
    const branches = Map.groupBy(
      sets.flatMap((set) => [...set.children]),
      ([element]) => element,
    );
    for (const [element, below] of branches) result.attach(element, FieldSet.unionOf(below.map(([, set]) => set)));
    return result;
  }

  /** Last elements of the paths that end here. */
  get members(): ReadonlySet<PathElement> {
    return this.ownMembers ?? noMembers;
  }

  /** The longer paths, by their first element. No branch is empty. */
  get children(): ReadonlyMap<PathElement, FieldSet> {
    return this.ownChildren ?? noChildren;
  }

  /** Nothing is ever taken out of a set. */
  get isEmpty(): boolean {
    return this.ownMembers === undefined && this.ownChildren === undefined;
  }

  /** How many paths there are. */
  get size(): number {
    let size = this.members.size;
    for (const branch of this.children.values()) size += branch.size;
    return size;
  }

  /** The empty path, the object itself, is never a member. */
  insert(path: FieldPath): void {
    const [head, ...rest] = path;
    if (head === undefined) return;
    if (rest.length === 0) {
      this.add(head);
      return;
    }
    const child = this.children.get(head) ?? new FieldSet();
    child.insert(rest);
    this.attach(head, child);
  }

  /** Puts in a path of one element. */
  add(element: PathElement): void {
    this.ownMembers ??= new Set();
    this.ownMembers.add(element);
  }

  /** Puts a branch below an element that has none yet; an empty one is left out. */
  attach(element: PathElement, branch: FieldSet): void {
    if (branch.isEmpty) return;
    this.ownChildren ??= new Map();
    this.ownChildren.set(element, branch);
  }

  has(path: FieldPath): boolean {
    const [head, ...rest] = path;
    if (head === undefined) return false;
    return rest.length === 0 ? this.members.has(head) : (this.children.get(head)?.has(rest) ?? false);
  }

  union(other: FieldSet): FieldSet {
    if (other.isEmpty) return this;
    if (this.isEmpty) return other;
    const result = new FieldSet();
    for (const element of this.members) result.add(element);
    for (const element of other.members) result.add(element);
    for (const [element, branch] of this.children) {
      const theirs = other.children.get(element);
      result.attach(element, theirs === undefined ? branch : branch.union(theirs));
    }
    for (const [element, branch] of other.children) {
      if (!this.children.has(element)) result.attach(element, branch);
    }
    return result;
  }

  intersection(other: FieldSet): FieldSet {
    const result = new FieldSet();
    for (const element of this.members) if (other.members.has(element)) result.add(element);
    for (const [element, branch] of this.children) {
      const theirs = other.children.get(element);
      if (theirs !== undefined) result.attach(element, branch.intersection(theirs));
    }
    return result;
  }

  /** Without the paths of the other set, each by itself: what lies below them stays. */
  difference(other: FieldSet): FieldSet {
    if (other.isEmpty) return this;
    const result = new FieldSet();
    for (const element of this.members) if (!other.members.has(element)) result.add(element);
    for (const [element, branch] of this.children) {
      const theirs = other.children.get(element);
      result.attach(element, theirs === undefined ? branch : branch.difference(theirs));
    }
    return result;
  }

  /** Without the paths of the other set and everything below them. */
  recursiveDifference(other: FieldSet): FieldSet {
    if (other.isEmpty) return this;
    const result = new FieldSet();
    for (const element of this.members) if (!other.members.has(element)) result.add(element);
    for (const [element, branch] of this.children) {
      if (other.members.has(element)) continue;
      const theirs = other.children.get(element);
      result.attach(element, theirs === undefined ? branch : branch.recursiveDifference(theirs));
    }
    return result;
  }

  equals(other: FieldSet): boolean {
    if (this === other) return true;
    if (this.members.size !== other.members.size || this.children.size !== other.children.size) return false;
    for (const element of this.members) if (!other.members.has(element)) return false;
    for (const [element, branch] of this.children) {
      const theirs = other.children.get(element);
      if (theirs === undefined || !branch.equals(theirs)) return false;
    }
    return true;
  }

  /** All paths: of each branch first those that end there, in the order of FieldsV1. */
  *paths(prefix: FieldPath = []): Generator<FieldPath> {
    for (const element of sortElements([...this.members])) yield [...prefix, element];
    for (const element of sortElements([...this.children.keys()])) {
      yield* this.children.get(element)?.paths([...prefix, element]) ?? [];
    }
  }
}

const noMembers: ReadonlySet<PathElement> = new Set();
const noChildren: ReadonlyMap<PathElement, FieldSet> = new Map();
