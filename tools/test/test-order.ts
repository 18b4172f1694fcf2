/**
 * A test passes alone, and before or after any other. `ORRERY_TEST_ORDER=reverse` checks that: it swaps every pair of a file's tests.
 *
 * A scenario that is too costly to start again, such as a cluster's life from `up` to `down`, is one test with several steps. Its block has `[ordered]`
 * in its title, or its file has `@ordered` in the comment at its very top.
 */
import { type TestNode, topComment } from './needs.ts';

const scenarioTag = '[ordered]';

/** `text` is the file's. A scenario keeps its order, also with Jest's `--randomize`. */
export function orderTests(root: TestNode, text: string, order = process.env.ORRERY_TEST_ORDER): void {
  if (order && order !== 'reverse') throw new Error(`ORRERY_TEST_ORDER must be "reverse" or empty, not "${order}"`);
  const visit = (node: TestNode, isInScenario: boolean): void => {
    const { name, children } = node;
    if (children === undefined) return;
    const isOrdered = isInScenario || name.includes(scenarioTag);
    // Jest shuffles the array in place, and then assigns it.
    if (isOrdered) Object.defineProperty(node, 'children', { get: () => [...children], set: () => undefined });
    else if (order) node.children = children.toReversed();
    for (const child of children) visit(child, isOrdered);
  };
  visit(root, /@ordered\b/.test(topComment(text)));
}
