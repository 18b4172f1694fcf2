import { defaultKubernetesVersion } from '@orrery/runtime';
import type { ClusterSpec } from './cluster-spec.ts';
import { mapFields } from './spec-fields.ts';

/** The defaults that the launcher fills in, most of which depend on other fields. `containers` is resolved. A field's `usual` value switches its default off. */
export function defaultsOf({ containers, processes, topology, nodeIps, loadBalancerCidr }: ClusterSpec): ClusterSpec {
  const isReal = containers === 'runc';
  return {
    restartUnresponsive: '30s',
    ...(isReal && { hostPaths: 'node' }),
    ...(!isReal && (processes || topology === 'ha') && { nodeProcesses: 'shared' }),
    // These work in most networks, also behind a firewall and in clouds. Several servers cannot have the control API.
    ...(nodeIps ? { podTraffic: 'tunneled', serverPorts: '6460-6499' } : { controlApi: true }),
    ...(loadBalancerCidr && { announceWithoutQuorum: true }),
  };
}

export function withDefaults<T extends ClusterSpec>(spec: T): T {
  return { ...spec, kubernetesVersion: defaultKubernetesVersion, ...defaultsOf(spec), ...mapFields(spec) };
}

/** The reverse, so that a copy in another mode gets the defaults of that mode. The version stays, because the objects depend on it. */
export function withoutDefaults(spec: ClusterSpec): ClusterSpec {
  const defaults = defaultsOf(spec);
  return mapFields(spec, (value, _, field) => (value === defaults[field] ? undefined : value));
}
