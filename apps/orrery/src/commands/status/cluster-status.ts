import { type UnitStatus, withLeaderCheck } from '@orrery/cluster/basics';
import type { ClusterHosts } from '../../channels/hosts/cluster-hosts.driver.ts';
import { type HostedUnit, type SurveyedHost, unitsOfHost } from '../../channels/hosts/host-survey.ts';

/** The instances of `all` hosts, and those that exit codes and JSON cover: with a single server, only its own. */
export function clusterStatus(
  hosts: ClusterHosts,
  reported: readonly UnitStatus[],
  surveyed: readonly SurveyedHost[],
): Record<'all' | 'judged', readonly HostedUnit[]> {
  const { hasGrown } = hosts;
  const own = reported.map(withLosses);
  if (!hasGrown && surveyed.length === 0) return { all: own, judged: own };
  const { node } = hosts.own();
  const unitsOf = (isServer: boolean) =>
    surveyed
      .filter(({ host }) => host.isServer === isServer)
      .flatMap(unitsOfHost)
      .map(withLosses);
  const ofServers = [...own.map((unit) => ({ ...unit, host: node })), ...unitsOf(true)];
  const all = [...withLeaderCheck(ofServers), ...unitsOf(false)];
  return { all, judged: hasGrown ? all : own };
}

/** The launcher calls such a server healthy, so that starts, upgrades and joins do not wait for a user. */
function withLosses<Unit extends UnitStatus>(unit: Unit): Unit {
  return unit.hasLostEvents ? { ...unit, healthy: false } : unit;
}
