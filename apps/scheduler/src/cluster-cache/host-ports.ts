import { type Pod, sidecarsOf } from '@orrery/api/objects';

/** A port that a pod takes on its node. */
export interface HostPort {
  /** `0.0.0.0`: all addresses. */
  readonly ip: string;
  readonly protocol: string;
  readonly port: number;
}

/** Those of containers that stay: of init containers only the sidecars. */
export function hostPortsOf(pod: Pod): HostPort[] {
  const containers = [...pod.spec.containers, ...sidecarsOf(pod.spec)];
  return containers.flatMap((container) =>
    (container.ports ?? [])
      .filter((port) => (port.hostPort ?? 0) > 0)
      .map((port) => ({ ip: port.hostIP || '0.0.0.0', protocol: port.protocol ?? 'TCP', port: port.hostPort ?? 0 })),
  );
}
