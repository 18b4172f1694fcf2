/** What is wrong with the cluster's own services or hosts, judged by symptoms. Plain data. */
export interface ServiceProblem {
  readonly reason: ServiceReason;
  /** Those that it names, as `orrery status` does. Empty for a problem of a host, or of no instance. */
  readonly instances: readonly string[];
  /** The node of the host that it names, or on which its instances run. Absent in a cluster of one host. */
  readonly host?: string | undefined;
  /** False for what may follow from another problem. */
  readonly isCause: boolean;
  /** Since its symptom was last seen; 0 while it lasts. */
  readonly ageMs: number;
  /** A whole sentence, as plain text. */
  readonly sentence: string;
}

/** `Restarted` and `Overloaded` are notes: they fail no check. */
export type ServiceReason =
  | 'LauncherUnresponsive'
  | 'HostUnreachable'
  | 'QuorumLost'
  | 'NotRunning'
  | 'CrashLoop'
  | 'Restarted'
  | 'Partitioned'
  | 'Unresponsive'
  | 'Slow'
  | 'LosesMessages'
  | 'Overloaded'
  | 'ClockSkew'
  | 'DiskFailing'
  | 'RequestsFailing'
  | 'WatchesFailing'
  | 'Unhealthy'
  | 'WebhookBlocksWrites'
  | 'WebhooksUnchecked';

export function isNote({ reason }: ServiceProblem): boolean {
  return reason === 'Restarted' || reason === 'Overloaded';
}
