import type { Operator, ReconcilerSource } from '@orrery/operator';
import type { ReconcilerReport, ReconcilerTest } from './reconciler-test.ts';

/**
 * Takes a reconciler, or a whole operator, through the test's steps many times, each in a fresh cluster with other faults, and with only the rights of
 * its manifests. Rejects with `ReconcilerBugError` at the first trial that goes wrong.
 */
export async function testReconciler(
  subject: ReconcilerSource | Operator,
  test: ReconcilerTest,
): Promise<ReconcilerReport> {
  // Loaded only by tests that use it.
  const { searchBugs } = await import('./search-bugs.ts');
  return searchBugs(subject, test);
}
