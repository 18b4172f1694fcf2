import type { Endpoint } from '../endpoints/endpoints.ts';
import type { ServicePort, ServicePortName } from '../service-ports/service-ports.ts';

/** What a load balancer is told about a service with `externalTrafficPolicy: Local`. */
export interface HealthCheck {
  readonly service: { readonly namespace: string; readonly name: string };
  /** Addresses of its ready endpoints on this node. */
  readonly local: Set<string>;
}

/** By `healthCheckNodePort`. */
export function healthChecks(
  ports: readonly ServicePort[],
  endpoints: ReadonlyMap<ServicePortName, readonly Endpoint[]>,
): Map<number, HealthCheck> {
  const checks = new Map<number, HealthCheck>();
  for (const port of ports.filter(({ healthCheckNodePort }) => healthCheckNodePort > 0)) {
    const [namespace = '', name = ''] = port.name.split(/[/:]/);
    const check = checks.get(port.healthCheckNodePort) ?? { service: { namespace, name }, local: new Set<string>() };
    checks.set(port.healthCheckNodePort, check);
    for (const { ip, local, ready } of endpoints.get(port.name) ?? []) if (local && ready) check.local.add(ip);
  }
  return checks;
}
