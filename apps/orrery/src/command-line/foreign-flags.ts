import { cellOf, fieldOfFlag } from '@orrery/cluster/basics';

/** Flags of `up` that say how to start, reach or observe a cluster, and not what it does. */
const incidental =
  /^(timeout|bus|(node-)?processes|restart-unresponsive|(.+-)?port|detach|ephemeral|from|owner|reset|kubeconfig-merge|history-.+|log-.+|otlp-endpoint|tracing-config-file)$/;

/** A fork takes these from its original, so only the command itself can tell whether they differ. */
export function isInheritedByForks(flag: string): boolean {
  const field = fieldOfFlag(flag);
  return field !== undefined && !incidental.test(flag) && cellOf(field, 'fork').length === 0;
}
