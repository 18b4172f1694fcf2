import { nodeNames } from '../cluster-plan/node-hosts.ts';
import type { ClusterSpec } from './cluster-spec.ts';
import { nodeMount, publishedPort } from './host-mappings.ts';
import { numberOf } from './option-values.ts';
import { SpecError } from './spec-error.ts';
import { withoutUsual } from './spec-fields.ts';
import { flagText } from './spec-flags.ts';

export const logFields = ['logElasticsearch', 'logOtlp', 'logLoki', 'logConfig'] as const;

/** Checks that the nodes, members and services exist which fields refer to. Throws `UsageError`. */
export function checkReferences(spec: ClusterSpec): void {
  const { nodes = 1, nodeNames: chosen = [], etcdPort, storageReplicas = 1 } = spec;
  const names = nodeNames(nodes, chosen);
  if (chosen.length > nodes)
    throw new SpecError('nodeNames', `--node-names has ${chosen.length} names; add --nodes ${chosen.length}`);
  if (new Set(names).size < nodes) throw new SpecError('nodeNames', '--node-names gives two nodes the same name');
  for (const field of ['publish', 'nodeMounts'] as const)
    for (const mapping of spec[field] ?? []) {
      const { node } = field === 'publish' ? publishedPort(mapping) : nodeMount(mapping);
      if (node !== undefined && !names.includes(node))
        throw new SpecError(field, `there is no node ${node}; the cluster has ${names.join(', ')}`);
    }
  if (etcdPort !== undefined) numberOf('--etcd-port', String(etcdPort), 1, 65_535 - storageReplicas);
  if (spec.loadBalancerCidr && !spec.nodeIps)
    throw new SpecError('loadBalancerCidr', '--load-balancer-cidr needs --node-ip');
  const ofHosts = (['podTraffic', 'serverPorts'] as const).find((field) => field in withoutUsual(spec));
  if (ofHosts && !spec.nodeIps) throw new SpecError(ofHosts, `${flagText(ofHosts, spec)} needs --node-ip`);
  if (spec.announceWithoutQuorum && !spec.loadBalancerCidr)
    throw new SpecError('announceWithoutQuorum', '--announce-without-quorum needs --load-balancer-cidr');
  const shipped = logFields.find((field) => spec[field] !== undefined);
  if (shipped && spec.without?.includes('log-collector'))
    throw new SpecError(shipped, `${flagText(shipped, spec)} and --without log-collector exclude each other`);
}
