import { type ClusterSpec, withV1Defaults } from '@orrery/cluster/basics';
import { isInDriverContainer } from '../../channels/container-link/relay-client.driver.ts';

/** Carries a file's version to the point where the host and the data directory have decided the modes. */
export interface AskedOfV1 {
  /** With a file of `orrery.dev/v1`: the fields of the file and the flags, with their usual values too. */
  readonly askedOfV1?: ClusterSpec | undefined;
}

export function withFileDefaults<T extends ClusterSpec & AskedOfV1>({ askedOfV1, ...options }: T) {
  return askedOfV1 ? withV1Defaults(options, askedOfV1, isInDriverContainer() ? ['docker'] : []) : options;
}
