import type { ChaosCluster, ServiceInstance } from '../cluster/chaos-cluster.ts';
import { type Fault, kindOf } from '../description/fault.ts';
import { faultText } from '../description/fault-words.ts';

/** A warning lists so many, and counts the others. */
const namedMax = 10;

/** Those of the selected instances that can take the fault. Warns of the others, and of selected nodes and hosts whose services are unknown. */
export function withinReach(
  { unreachable = [] }: ChaosCluster,
  fault: Fault,
  selected: ServiceInstance[],
  nodes: readonly string[] | undefined,
  warn: (warning: string) => void,
): ServiceInstance[] {
  const able = selected.filter((one) => obstacleTo(kindOf(fault), one) === undefined);
  // They reject the fault themselves.
  if (able.length === 0) return selected;
  const isOnEachHost = fault.instance === undefined && !fault.leader;
  const isOfNodes = selected.some(({ service }) => service.perNode);
  const hosts = nodes ?? unreachable.filter(({ isServer }) => isServer || isOfNodes).map(({ node }) => node);
  const absent = isOnEachHost ? hosts.filter((node) => !selected.some(({ instance }) => instance === node)) : [];
  const missed = [
    ...absent.map(
      (node) =>
        `${node} ${unreachable.some((host) => host.node === node) ? 'is unreachable' : 'has no such service of this cluster'}`,
    ),
    ...selected.filter((one) => !able.includes(one)).map((one) => `${one.unit} ${obstacleTo(kindOf(fault), one)}`),
  ];
  warnOfMissed(fault, missed, warn);
  return able;
}

/** Why an instance on another host cannot take a kind of fault. */
export function obstacleTo(
  kind: string,
  { host, service, ownProcess, isExcused }: ServiceInstance,
): string | undefined {
  if (!host) return undefined;
  if (isExcused) return 'is not healthy';
  if ((kind === 'kill' || kind === 'crash-loop') && !ownProcess) return 'runs without --processes';
  const needsPeers = kind === 'cut' || kind === 'disk-corrupt';
  return needsPeers && service.name === 'nats' && !host.isServer ? 'has no peers' : undefined;
}

/** Each of `missed` names a target, and says why. */
export function warnOfMissed(fault: Fault, missed: readonly string[], warn: (warning: string) => void): void {
  const more = missed.length > namedMax ? `, and ${missed.length - namedMax} more` : '';
  if (missed.length > 0)
    warn(
      `the fault "${faultText(fault)}" strikes fewer targets than it selected: ${missed.slice(0, namedMax).join(', ')}${more}`,
    );
}
