import type { Node } from '@orrery/api/objects';
import type { Informer } from '@orrery/client';

/**
 * Calls `changed` when the machine is about to shut down, and when that is called off. The machine waits for the result, for as long as it is
 * willing to.
 */
export type ShutdownNotice = (
  changed: (isShuttingDown: boolean) => Promise<void>,
) => Promise<{ stop(): void | Promise<void> }>;

/** A simulated machine shuts down while its Node has the annotation. */
export function simulatedShutdownNotice(node: Informer<Node>): ShutdownNotice {
  return async (changed) =>
    node.onChange(
      ({ current }) => void changed(current?.metadata.annotations?.['simulation.orrery.dev/shutdown'] === 'true'),
    );
}
