export interface Target {
  readonly ip: string;
  readonly port: number;
}

/**
 * What one port of the relay process does. The process reads a JSON list of orders on each line, and answers with the list of their ports.
 * An order without targets closes its port.
 */
export interface RelayOrder {
  /** Stands for one protocol and address. */
  readonly id: string;
  readonly protocol: 'tcp' | 'udp';
  readonly bindAddress: string;
  readonly targets: readonly Target[];
  readonly affinitySeconds: number;
}
