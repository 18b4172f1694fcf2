import { disruptionBudget } from './disruption-budget.ts';
import type { Invariant, Observed } from './invariant.ts';
import { jobCounts, jobPodsListed } from './job-counts.ts';
import { boundCapacity, runningCapacity } from './node-capacity.ts';
import { noLostUpdate, ownersKeepDependents, podsMoveForward } from './object-lifecycle.ts';
import { podQuota } from './quota.ts';
import { rolloutAvailability, rolloutSurge } from './rollout.ts';
import { oneContainerPerOrdinal, uniqueAddresses } from './uniqueness.ts';

/** The safety checks of one run, by name. */
export function builtInInvariants(observed: Observed): Record<string, Invariant> {
  return {
    'rollout surge': rolloutSurge(observed),
    'rollout availability': rolloutAvailability(observed),
    'disruption budget': disruptionBudget(observed),
    'one container per ordinal': oneContainerPerOrdinal(observed),
    'bound pods fit': boundCapacity(observed),
    'running pods fit': runningCapacity(observed),
    'unique addresses': uniqueAddresses(observed),
    quota: podQuota(observed),
    'owners keep dependents': ownersKeepDependents(observed),
    'Job pods count once': jobCounts(),
    'Job pods are counted': jobPodsListed(observed),
    'pods move forward': podsMoveForward(),
    'no lost update': noLostUpdate(),
  };
}
