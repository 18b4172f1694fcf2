/** A process that runs one seed after the other on the built bundle: Node cannot load the services' sources, which have decorators. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import { runInThisContext } from 'node:vm';
import { clusterMutations } from '../mutations/cluster-mutations.ts';
import { mutationSwitch, plantAll } from '../mutations/plant-in-bundle.ts';
import type * as simulation from '../simulation.ts';
import type { ClusterOrder, ClusterOutcome } from './cluster-order.ts';

const bundle = new URL('../../../../node_modules/.cache/orrery/product/product.js', import.meta.url);
const { simulateCluster, ClusterBugError, faultsExcept } = load(process.argv[2] === 'mutated');

process.on('message', async (order: ClusterOrder) => {
  const before = process.cpuUsage();
  const outcome = await run(order);
  const { user, system } = process.cpuUsage(before);
  process.send?.({ ...outcome, cpuMs: (user + system) / 1000 });
});
process.on('disconnect', () => process.exit(0));

async function run({ mutation, fault, ...options }: ClusterOrder): Promise<ClusterOutcome> {
  Object.assign(globalThis, { [mutationSwitch]: mutation });
  try {
    const [run] = await simulateCluster({ ...options, ...(fault && { without: await faultsExcept(fault) }) });
    return { kind: 'passed', run: run as simulation.SimulatedRun };
  } catch (error) {
    if (error instanceof ClusterBugError) return { kind: 'failed', check: error.check, text: error.message };
    throw error;
  }
}

function load(isMutated: boolean): typeof simulation {
  const original = readFileSync(bundle, 'latin1');
  const source = isMutated ? plantAll(original, clusterMutations) : original;
  const entries: Record<string, () => typeof simulation> = {};
  runInThisContext(source, fileURLToPath(bundle))(entries, createRequire(bundle), bundle.href, {});
  const entry = entries['@orrery/sim/simulation'];
  if (entry === undefined) throw new Error('the bundle has no simulator: run npm run build');
  return entry();
}
