import type { RoutedPort } from '@orrery/api/routing';
import type { HttpAnswer } from './http-port.ts';

/** What a load balancer is told about a service with `externalTrafficPolicy: Local`. */
export interface HealthCheck {
  readonly service: { readonly namespace: string; readonly name: string };
  readonly port: number;
  /** Its ready endpoints on this node. */
  readonly localEndpoints: number;
}

/** `byFamily`: the service's ports in each IP family. A pod with two addresses counts once. */
export function healthCheck(
  service: HealthCheck['service'],
  byFamily: readonly RoutedPort[][],
): HealthCheck | undefined {
  const port = byFamily.flat()[0]?.healthCheckNodePort;
  if (!port) return undefined;
  const readyIps = ({ local }: RoutedPort) => local.filter(({ ready }) => ready).map(({ ip }) => ip);
  return { service, port, localEndpoints: Math.max(...byFamily.map((ports) => new Set(ports.flatMap(readyIps)).size)) };
}

export function healthAnswer({ service, localEndpoints }: HealthCheck, serviceProxyHealthy: boolean): HttpAnswer {
  return {
    status: localEndpoints > 0 && serviceProxyHealthy ? 200 : 503,
    headers: { 'X-Load-Balancing-Endpoint-Weight': localEndpoints },
    body: { service, localEndpoints, serviceProxyHealthy },
  };
}
