import type { Pod } from '@orrery/api/objects';
import type { ChaosCluster, ServiceInstance } from '../cluster/chaos-cluster.ts';
import { ChaosError } from '../description/chaos-error.ts';
import type { Fault } from '../description/fault.ts';
import type { HookRule } from './hook-rules.ts';

/**
 * What container runtimes are to do to pods. Between two groups, packets are dropped where they arrive: the sender may have addressed a Service. Throws
 * `ChaosError`.
 */
export function podRules(
  cluster: ChaosCluster,
  fault: Fault,
  targets: readonly Pod[],
  peers?: readonly Pod[],
): HookRule[] {
  const { direction = 'both' } = fault;
  const [inbound, outbound] = [direction !== 'out', direction !== 'in'];
  const container = fault.container === '*' ? '' : (fault.container ?? '');
  const onNodesOf = (pods: readonly Pod[], rule: Partial<HookRule>): HookRule[] =>
    [...Map.groupBy(pods, ({ spec }) => spec.nodeName)].flatMap(([node, own]) => {
      if (!node) return [];
      const podUids = own.map(({ metadata }) => metadata.uid);
      return { on: runtimeOf(cluster, node), inbound, outbound, subjects: [], podUids, container, ...rule };
    });
  if (peers === undefined) return onNodesOf(targets, {});
  const from = (pods: readonly Pod[], to: readonly Pod[]): HookRule[] => {
    const sourceIps = pods.flatMap(({ status }) => status.podIPs ?? []).map(({ ip }) => ip);
    return sourceIps.length === 0 ? [] : onNodesOf(to, { inbound: true, outbound: false, sourceIps });
  };
  return [...(inbound ? from(peers, targets) : []), ...(outbound ? from(targets, peers) : [])];
}

/** Throws `ChaosError`. */
export function runtimeOf({ instances, unreachable }: ChaosCluster, node: string): ServiceInstance {
  const runtime = instances.find((one) => one.service.name === 'container-runtime' && one.instance === node);
  const missing = unreachable?.find((host) => host.node === node);
  if (missing) throw new ChaosError(`the pods of ${node} cannot be struck: ${missing.problem}`);
  if (runtime === undefined) throw new ChaosError(`the container runtime of ${node} is not on this cluster's bus`);
  return runtime;
}
