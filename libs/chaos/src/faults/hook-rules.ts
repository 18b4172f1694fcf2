import { servedSubjects, subjectToken } from '@orrery/bus';
import type { ChaosCluster, ServiceInstance } from '../cluster/chaos-cluster.ts';
import { ChaosError } from '../description/chaos-error.ts';
import type { Fault } from '../description/fault.ts';
import { instancesNamed } from './targets.ts';

/** Which traffic of an instance a fault is about, as `orrery.chaos.v1.Fault` says it. */
export interface HookRule {
  readonly on: ServiceInstance;
  readonly inbound: boolean;
  readonly outbound: boolean;
  readonly subjects: string[];
  readonly podUids?: string[];
  readonly container?: string;
  readonly sourceIps?: string[];
}

/**
 * A receiver does not learn who has sent a message, so a fault between two parties is placed at the one who calls, on each side: what goes from target to peer
 * is the target's calls and the replies to the peer's. Throws `ChaosError`.
 */
export function hookRules(cluster: ChaosCluster, fault: Fault, targets: readonly ServiceInstance[]): HookRule[] {
  const { peer, direction = 'both' } = fault;
  const inbound = direction !== 'out';
  const outbound = direction !== 'in';
  if (peer === undefined || targets.length === 0) return targets.map((on) => ({ on, inbound, outbound, subjects: [] }));
  if (targets[0]?.service.name === 'nats') throw new ChaosError('a fault of NATS takes no peer');
  const peers = instancesNamed(cluster, peer, 'peer').filter((one) => !targets.includes(one) && !one.isExcused);
  if (peers.length === 0) throw new ChaosError(`the peer ${peer} has no instance beside the targets`);
  const [toPeers, toTargets] = [subjectsOf(cluster, peers), subjectsOf(cluster, targets)];
  const rules = [
    ...targets.map((on) => ({ on, inbound, outbound, subjects: toPeers })),
    ...peers.map((on) => ({ on, inbound: outbound, outbound: inbound, subjects: toTargets })),
  ].filter(({ subjects }) => subjects.length > 0);
  if (rules.length > 0) return rules;
  throw new ChaosError(`no subject of the bus leads only from ${targets[0]?.unit} to ${peer} or back`);
}

/** The subjects that reach these instances and no others. Those that a service's instances share count only where all of them are meant. */
function subjectsOf({ instances }: ChaosCluster, meant: readonly ServiceInstance[]): string[] {
  const subjects = meant.flatMap(({ service, instance }) => {
    const served = servedSubjects(service);
    if (instances.every((one) => one.service.name !== service.name || meant.includes(one))) return served;
    return served.filter((subject) => subject.endsWith('.>')).map((all) => all.slice(0, -1) + subjectToken(instance));
  });
  return [...new Set(subjects)];
}
