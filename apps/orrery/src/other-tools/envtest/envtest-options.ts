import { addressInCidr, parseCidrs } from '@orrery/api/objects';
import { specOfFlags } from '@orrery/cluster/basics';
import { oneOf, wholeNumber } from '../../command-line/option-values.ts';
import { withoutFixedPorts } from '../../host/api-port.driver.ts';
import { apiFileFlags } from '../../options/up-flags.ts';
import type { ResolvedOptions } from '../../options/up-options.ts';
import type { Components } from './presets.ts';
import type { ApiServerFlags } from './upstream-flags.ts';

/** The flags of upstream's API server that `orrery up` has too, as its options. Throws `UsageError`. */
export function envtestOptions(flags: ApiServerFlags, { nodes, controllers, addOns }: Components): ResolvedOptions {
  const spec = specOfFlags({
    ...Object.fromEntries(apiFileFlags.map((name) => [name, flags.text(name)])),
    'audit-policy': flags.text('audit-policy-file'),
    'start-time': flags.text('orrery-start-time'),
  });
  return {
    ...(spec as Partial<ResolvedOptions>),
    bus: 'memory',
    processes: false,
    containers: 'simulated',
    nodes,
    controllers,
    addOns,
    hasRecorder: false,
    without: [...(nodes === 0 ? ['scheduler'] : []), ...(controllers.length === 0 ? ['controller-manager'] : [])],
    storageReplicas: 1,
    storage: storageUrl(flags),
    ...withoutFixedPorts,
    port: wholeNumber('secure-port', flags.text('secure-port') ?? '6443', 1, 65_535),
    runtimeConfig: flags.list('runtime-config'),
    enableAdmissionPlugins: flags.list('enable-admission-plugins'),
    disableAdmissionPlugins: flags.list('disable-admission-plugins'),
  };
}

/** What pods need that run a local binary and reach the API at `port`; `undefined` without such pods. */
export function localPodOptions(flags: ApiServerFlags, port: number | undefined): Partial<ResolvedOptions> {
  if (port === undefined) return { podApi: 'none' };
  const cidrs = flags.text('service-cluster-ip-range');
  // envtest disables this plugin by default, and pods would have no token.
  const disable = flags.list('disable-admission-plugins').filter((name) => name !== 'ServiceAccount');
  return {
    podApi: { port, addresses: cidrs ? parseCidrs(cidrs).map((cidr) => addressInCidr(cidr, 1)) : [] },
    disableAdmissionPlugins: disable,
  };
}

/** `--authorization-mode` as an `AuthorizationConfiguration`. Simulated nodes need the mode `Node`. */
export function authorizationConfiguration(flags: ApiServerFlags, { nodeAuthorizer }: Components): object {
  const asked = flags
    .list('authorization-mode')
    .map((mode) => oneOf('authorization-mode', mode, ['RBAC', 'Node', 'ABAC', 'AlwaysAllow', 'AlwaysDeny']));
  const modes = new Set([...(nodeAuthorizer ? ['Node'] : []), ...(asked.length > 0 ? asked : ['RBAC'])]);
  const authorizers = [...modes].map((type) => ({ type, name: type.toLowerCase() }));
  return { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'AuthorizationConfiguration', authorizers };
}

function storageUrl(flags: ApiServerFlags): string | undefined {
  const hosts = flags.list('etcd-servers').map((url) => url.replace(/^https?:\/\/|\/$/g, ''));
  const files = (['ca', 'cert', 'key'] as const).flatMap((name) =>
    flags.all(`etcd-${name}file`).map((file) => `${name}=${encodeURIComponent(file)}`),
  );
  return hosts.length === 0 ? undefined : `etcd://${hosts.join()}${files.length > 0 ? '?' : ''}${files.join('&')}`;
}
