/**
 * Every run of CI has the same tests. Further repetitions and the rest of each matrix run only in the long tier.
 *
 *   one variation     `[long]` in the title of a test or block
 *   tests or blocks   `[2 of NAME]` in their titles: CI runs the file's first two with that name
 *   a test's inputs   `share(items, 2)`, and `repetitions(2, 10)`
 *   whole files       `*.long.*` in their names
 */
import type { TestNode } from './needs.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

export function isLong(env: Environment = process.env): boolean {
  return env.ORRERY_TEST_LONG !== undefined;
}

export function repetitions(few: number, all: number): number {
  return isLong() ? all : few;
}

/** `count` of the items, evenly spread from the first one on. The long tier gets all. */
export function share<Item>(items: readonly Item[], count: number, env: Environment = process.env): Item[] {
  return items.filter((_, index) => isLong(env) || (index * count) % items.length < count);
}

/** Removes the tests and blocks that only the long tier runs. Returns how many tests those are. */
export function dropVariations(root: TestNode, env: Environment = process.env): number {
  if (isLong(env)) return 0;
  const seen = new Map<string, number>();
  const isVariation = ({ name }: TestNode): boolean => {
    const [, count, matrix] = /\[(\d+) of ([^\]]+)\]/.exec(name) ?? [];
    if (matrix === undefined) return name.includes('[long]');
    seen.set(matrix, (seen.get(matrix) ?? 0) + 1);
    return Number(seen.get(matrix)) > Number(count);
  };
  const stays = (node: TestNode): boolean => {
    if (isVariation(node)) return false;
    if (node.children === undefined || node.children.length === 0) return true;
    node.children = node.children.filter(stays);
    return node.children.length > 0;
  };
  const before = testCount(root);
  stays(root);
  return before - testCount(root);
}

function testCount({ children }: TestNode): number {
  return children?.reduce((count, child) => count + testCount(child), 0) ?? 1;
}
