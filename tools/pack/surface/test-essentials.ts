import type { Member, PackageExport } from './package-exports.ts';

const functions = ['startCluster', 'testReconciler'];
/** In the order in which a test meets them. */
const clusterMembers = [
  'apply',
  'api',
  'kubeconfig',
  'run',
  'waitFor',
  'waitForAll',
  'settle',
  'clock',
  'simulate',
  'crash',
  'start',
  'chaos',
  'snapshot',
  'restore',
  'fork',
  'logs',
  'problems',
  'close',
];

/** The twenty members of `orrery/testing` that most tests need. Throws if one of them no longer exists. */
export function testEssentials(exported: readonly PackageExport[]): Member[] {
  const testing = exported.filter(({ entry }) => entry === 'orrery/testing');
  const { members } = named('TestCluster', testing);
  const ofCluster = clusterMembers
    .map((name) => named(name, members))
    .map((member) => ({ ...member, signatures: member.signatures.map((text) => `cluster.${text}`) }));
  return [...functions.map((name) => named(name, testing)), ...ofCluster];
}

function named<T extends Member>(name: string, candidates: readonly T[]): T {
  const found = candidates.find((candidate) => candidate.name === name);
  if (found === undefined) throw new Error(`orrery/testing has no member ${name}`);
  return found;
}
