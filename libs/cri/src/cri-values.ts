import { errorMessage } from '@orrery/runtime';
import { CriError } from './cri.ts';

/** The standard's numbers by name. Apart from the generated enums because those bring gRPC with them, which in-memory mode never loads. */
export const containerStates = { created: 0, running: 1, exited: 2, unknown: 3 } as const;
export const sandboxStates = { ready: 0, notReady: 1 } as const;
export const containerEventTypes = { created: 0, started: 1, stopped: 2, deleted: 3 } as const;
export const namespaceModes = { pod: 0, container: 1, node: 2, target: 3 } as const;
export const mountPropagations = { private: 0, hostToContainer: 1, bidirectional: 2 } as const;
export const portProtocols = { tcp: 0, udp: 1, sctp: 2 } as const;
export const seccompProfileTypes = { runtimeDefault: 0, unconfined: 1, localhost: 2 } as const;
export const cgroupDrivers = { systemd: 0, cgroupfs: 1 } as const;

/** The text that upstream's kubelet shows for a failed call: `rpc error: code = NotFound desc = …`. */
export function describeCriError(error: unknown): string {
  if (!(error instanceof CriError)) return errorMessage(error);
  const name = error.code.charAt(0).toUpperCase() + error.code.slice(1);
  return `rpc error: code = ${name} desc = ${error.message}`;
}

export function isCriNotFound(error: unknown): error is CriError {
  return error instanceof CriError && error.code === 'notFound';
}

/** Our kubelet's annotation of init containers that end before the next one starts: CRI has no other word for them, and a simulated one has to end by itself. */
export const runsToCompletionAnnotation = 'orrery.dev/runs-to-completion';

/** On the sandbox of a restored pod: the addresses that it had, separated by commas. Our runtime gives it those if they are free. */
export const savedIpsAnnotation = 'orrery.dev/saved-ips';
