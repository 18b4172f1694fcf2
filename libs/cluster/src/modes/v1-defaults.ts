import type { ClusterSpec } from '../spec/cluster-spec.ts';
import { mapFields } from '../spec/spec-fields.ts';
import { decisionsOf } from './fit-to-mode.ts';
import { type Mode, modesOf } from './modes.ts';

/** Where `orrery.dev/v1` differs from bare flags and `orrery.dev/v1alpha1`, which keep the defaults of earlier releases. */
const v1Defaults: ClusterSpec = {
  kubernetesVersion: '1.36',
  nodeProcesses: 'shared',
  restartUnresponsive: '30s',
  runStrict: true,
  controlApi: true,
  hostPaths: 'node',
  classlessVolumes: 'ignored',
};

/** These work in most networks, also behind a firewall and in clouds. */
const v1HostDefaults: ClusterSpec = { podTraffic: 'tunneled', serverPorts: '6460-6499' };

/**
 * Adds each default that none of the cluster's modes rejects or drops. `spec` has `bus` and `containers` resolved, and the version that is stored, if any.
 * `asked` has the fields of the file and the flags, with their usual values too: those switch a default off.
 */
export function withV1Defaults<T extends ClusterSpec>(spec: T, asked: ClusterSpec, ownModes: readonly Mode[] = []): T {
  // The hosts that join later must behave as the first does.
  const modes: Mode[] = [...ownModes, ...modesOf(spec), ...(spec.nodeIps ? (['server', 'join'] as const) : [])];
  const defaults: ClusterSpec = {
    ...v1Defaults,
    ...(spec.nodeIps && v1HostDefaults),
    ...(spec.loadBalancerCidr && { announceWithoutQuorum: true }),
  };
  const unfit = modes
    .flatMap((mode) => decisionsOf(mode, { ...spec, ...defaults }))
    .filter(({ outcome }) => outcome === 'rejected' || outcome === 'dropped');
  const added = mapFields(defaults, (value, _, field) =>
    (asked[field] ?? spec[field]) !== undefined || unfit.some((one) => one.field === field) ? undefined : value,
  );
  return { ...spec, ...added };
}
