import type { ClusterSimulation, SimulatedRun } from './cluster-model/cluster-simulation.ts';

export * from './cluster-model/cluster-simulation.ts';

/**
 * Runs a whole cluster for each seed, with random workloads, user actions and faults, and checks invariants at each change. Rejects with
 * `ClusterBugError` at the first seed that fails.
 */
export async function simulateCluster(simulation: ClusterSimulation = {}): Promise<SimulatedRun[]> {
  // Loaded only by tests that use it.
  const { runSeeds } = await import('./cluster-run/run-seeds.ts');
  return runSeeds(simulation);
}

/** As `without`, it leaves one fault. */
export async function faultsExcept(name: string): Promise<string[]> {
  return (await import('./cluster-steps/generate-plan.ts')).otherFaults(name);
}
