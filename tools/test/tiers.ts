/** Which command runs a test: `npm test` (quick), `npm run test:system` or `npm run test:long`. It follows from the file's name and the test's needs. */
import { globSync, readFileSync } from 'node:fs';
import { sep } from 'node:path';
import { needsOfTitle, pragmaNeeds, type TestNode } from './needs.ts';

export type Tier = 'quick' | 'system' | 'long';

/** Paths from the root of the checkout, with slashes. */
export function testFiles(): string[] {
  return globSync('{apps,libs,test,tools}/**/*.test.ts', { exclude: ['**/node_modules', '**/dist'] })
    .map((path) => path.replaceAll(sep, '/'))
    .sort();
}

/** A file is in two tiers if only some of its tests need more than Node. */
export function tiersOfFile(path: string, text = readFileSync(path, 'utf8')): Tier[] {
  if (/\.long\.[^/]+$/.test(path)) return ['long'];
  if (/\.(machine|simulation|system)\.test\.ts$/.test(path) || pragmaNeeds(text).some(isBeyondNode)) return ['system'];
  // Otherwise the system tier could get a file of which it runs no test, which Jest takes for a failure.
  const inCi = text.replaceAll(/^.*\[long\].*$/gm, '');
  return needsOfTitle(inCi).some(isBeyondNode) ? ['quick', 'system'] : ['quick'];
}

function isBeyondNode(need: string): boolean {
  return need !== 'linux';
}

/** Removes the other tier's tests from a file's tree, so that each test runs and counts once. */
export function keepTier(root: TestNode, tier: Tier, fileTiers: readonly Tier[]): void {
  if (!fileTiers.includes('quick')) return;
  const stays = (node: TestNode): boolean => {
    if (needsOfTitle(node.name).some(isBeyondNode)) {
      if (!fileTiers.includes('system'))
        throw new Error(`no tier would run "${node.name}": its needs must be spelled out in the test file`);
      return tier === 'system';
    }
    if (node.children === undefined) return tier === 'quick';
    node.children = node.children.filter(stays);
    return node.children.length > 0;
  };
  if (!stays(root) && tier === 'quick')
    throw new Error('every test here needs more than Node: put @needs at the top of the file');
}

/** A quick file may cost about three CPU-seconds. The rest is for the start of a worker, which its first file pays. */
const quickCpuSecondsMax = 5;
/** Worth their cost to a newcomer: a session with `orrery up`, and upstream's record. */
const costlyQuickFiles: readonly string[] = ['test/cli/up-session.test.ts', 'tools/differential/record/replay.test.ts'];

export function isTooCostlyForQuick({ path, cpuSeconds }: { path: string; cpuSeconds: number }): boolean {
  return cpuSeconds > quickCpuSecondsMax && !costlyQuickFiles.includes(path);
}
