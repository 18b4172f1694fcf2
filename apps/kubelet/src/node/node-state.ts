import type { Pressure } from '../configuration/eviction-policy.ts';

/** What parts of the kubelet have found out about the node: its status reports it, and admission goes by it. */
export interface NodeState {
  pressures: readonly Pressure[];
  isShuttingDown: boolean;
  /** Of the runtime's default handler. */
  hasRecursiveReadOnly: boolean;
  /** Numbers of the devices of device plugins, by resource. */
  devices: {
    readonly capacity: Readonly<Record<string, string>>;
    readonly allocatable: Readonly<Record<string, string>>;
  };
}

export function initialNodeState(): NodeState {
  return {
    pressures: [],
    isShuttingDown: false,
    hasRecursiveReadOnly: false,
    devices: { capacity: {}, allocatable: {} },
  };
}
