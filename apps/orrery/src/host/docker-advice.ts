import { hostChecks, obstaclesTo } from './host-checks.ts';
import type { HostFacts } from './host-facts.ts';
import { inPlaceOfRoot, rootlessChecks } from './rootless-checks.ts';

/** A line for a user who has the `docker` command and cannot run real containers on this host itself. The engine is not contacted. */
export function dockerAdvice(facts: HostFacts): string | undefined {
  const checks = inPlaceOfRoot(hostChecks(facts), rootlessChecks(facts));
  if (!facts.hasDocker || obstaclesTo('containers', checks).length === 0) return undefined;
  return 'with a running Docker engine, orrery up --driver docker runs real containers';
}
