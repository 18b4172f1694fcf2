import { storedReleaseChoice, storedVersion } from '@orrery/api/basics';
import {
  type ClusterSpec,
  defaultsOf,
  mapFields,
  type SpecField,
  specHeader,
  specOfFlags,
} from '@orrery/cluster/basics';
import { type ResolvedOptions, specOf } from '../options/up-options.ts';
import type { ClusterRecord } from './cluster-record.ts';

/** A cluster's volumes, its running processes, and the network between its hosts depend on these. */
const lastingFields: readonly SpecField[] = [
  'hostPaths',
  'nodeProcesses',
  'podTraffic',
  'serverPorts',
  'announceWithoutQuorum',
];

/** What a specification of a release before 0.6.0 meant by the fields that it lacks, as far as the cluster depends on it. */
function earlierDefaults(stored: ClusterSpec): ClusterSpec {
  const { featureGates } = storedReleaseChoice({ kubernetesVersion: stored.kubernetesVersion });
  const opposites = mapFields(defaultsOf(stored), (_, { usual }, field) =>
    lastingFields.includes(field) && stored[field] === undefined ? usual : undefined,
  );
  return { ...opposites, ...(featureGates && { featureGates }) };
}

/** The values that replace the defaults in a data directory. Only one that a release before 0.6.0 has made has any. */
export function keptSpec({ directory, resolved, asked = {} }: ClusterRecord): ClusterSpec {
  if (directory?.kept) return directory.kept;
  if (!directory && !resolved) return {};
  // A restored backup has no options before its first start.
  const stored: ClusterSpec = resolved ?? { containers: 'runc', ...specOfFlags(asked) };
  return earlierDefaults({ ...stored, kubernetesVersion: (directory ?? stored).kubernetesVersion });
}

/** Fills in what `spec` leaves open, and merges the feature gates. */
export function withKept<T extends ClusterSpec>(spec: T, kept: ClusterSpec): T {
  const gates = kept.featureGates && { featureGates: { ...kept.featureGates, ...spec.featureGates } };
  return { ...spec, ...kept, ...mapFields(spec), ...gates };
}

/** The options of a backup. Only those since 0.6.0 have a specification with today's `apiVersion`. */
export function backedUpOptions(options: ResolvedOptions): ResolvedOptions {
  const spec: ClusterSpec & { readonly apiVersion?: string } = options.spec ?? specOf(options);
  if (spec.apiVersion === specHeader.apiVersion) return options;
  return { ...options, kubernetesVersion: storedVersion(options), spec: withKept(spec, earlierDefaults(options)) };
}

/** What a new server takes over from the cluster's. Only those before 0.6.0 offer a specification that leaves these fields open. */
export function joinedSpec(offered: ClusterSpec, nodeIps: readonly string[]): ClusterSpec {
  const kept = earlierDefaults({ ...offered, containers: 'runc', nodeIps });
  return { ...withKept(offered, kept), kubernetesVersion: storedVersion(offered) };
}
