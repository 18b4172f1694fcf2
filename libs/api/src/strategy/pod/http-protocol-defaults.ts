import type { PodSpec } from '../../generated/kinds.ts';
import { isEnabled } from '../../release/current-release.ts';

/** Changes `spec` in place. */
export function defaultHttpProtocols({ containers = [], initContainers = [] }: PodSpec): void {
  if (!isEnabled('H2CContainerProbe')) return;
  for (const { livenessProbe, readinessProbe, startupProbe, lifecycle } of [...containers, ...initContainers])
    for (const handler of [livenessProbe, readinessProbe, startupProbe, lifecycle?.postStart, lifecycle?.preStop])
      if (handler?.httpGet) handler.httpGet.protocol ??= 'HTTP1';
}
