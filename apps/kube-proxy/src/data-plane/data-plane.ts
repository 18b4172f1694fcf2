import type { RoutedPort } from '@orrery/api/routing';

/** What carries a node's service traffic of one IP family. Each proxy mode has one. Only `doubt` and `suspect` may be called during a `commit`. */
export interface DataPlane {
  /**
   * Notes the ports of the service `namespace/name`; none where it is gone. `nodeIp` is unknown until the node has registered; all services are set
   * again when it changes.
   */
  set(service: string, ports: readonly RoutedPort[], nodeIp: string | undefined): void;
  /** Puts into effect what was noted. After a failure, the next call does that. */
  commit(): Promise<void>;
  /** Has the next `commit` look at the kernel, and put back what is missing. The first one always does. */
  doubt(): void;
  /** The same after a possible flush, where a cheap check can rule that out. */
  suspect?(): void;
  /** Ends what runs outside the kernel. Rules stay. */
  stop?(): Promise<void>;
}
