/**
 * Repetitions, matrices, installers and campaigns take a share that the run's seed chooses. They run whole in the long tier, and with
 * `ORRERY_TEST_ROTATION=off`. The only test of a feature rotates only if it is too costly for every run.
 *
 *   tests or blocks   `[2 of NAME]` in their titles: two of the file's with that name run
 *   one variation     `[1 in 4]` in the title of a test or block: it runs for one seed in four
 *   whole files       by subject, within a budget: see `rotated-files.ts`
 *   a test's inputs   `share(items, 2)`, and `repetitions(2, 10)`
 */
import { createHash } from 'node:crypto';
import type { TestNode } from './needs.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

export function isWhole(env: Environment = process.env): boolean {
  return env.ORRERY_TEST_LONG !== undefined || env.ORRERY_TEST_ROTATION === 'off';
}

export function repetitions(few: number, all: number): number {
  return isWhole() ? all : few;
}

/** `count` of the items, in their order and evenly spread. Shares with different names are chosen independently. */
export function share<Item>(items: readonly Item[], count: number, name = '', env: Environment = process.env): Item[] {
  const { length } = items;
  if (isWhole(env) || count >= length) return [...items];
  const offset = createHash('sha256').update(name).digest().readUInt16BE() + Number(env.ORRERY_TEST_SEED ?? 0);
  return items.filter((_, index) => ((index + offset) * count) % length < count);
}

/** True for one seed in `period`. */
export function hasTurn(name: string, period: number, env: Environment = process.env): boolean {
  return share([...Array(period).keys()], 1, name, env).includes(0);
}

/** Removes the tests and blocks that are not this seed's. Returns how many tests those are. */
export function rotateTests(root: TestNode, env: Environment = process.env): number {
  const tagOf = ({ name }: TestNode) => /\[(\d+) of ([^\]]+)\]/.exec(name);
  const tagged = (node: TestNode): TestNode[] => [
    ...(tagOf(node) ? [node] : []),
    ...(node.children ?? []).flatMap(tagged),
  ];
  const left = new Set(tagged(root));
  for (const [name = '', nodes] of Map.groupBy(left, (node) => tagOf(node)?.[2]))
    for (const node of share(nodes, Number(nodes[0] && tagOf(nodes[0])?.[1]), name, env)) left.delete(node);
  const stays = (node: TestNode): boolean => {
    const [, period = 1] = /\[1 in (\d+)\]/.exec(node.name) ?? [];
    if (left.has(node) || !hasTurn(node.name, Number(period), env)) return false;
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
