/** The launchers' reports, from which problems of services are judged. */
export interface ExaminedHost {
  /** Absent in a cluster of one host. */
  readonly node?: string | undefined;
  readonly isServer: boolean;
  /** Under their names in the whole cluster. */
  readonly instances: readonly ExaminedInstance[];
  /** How far its clock is ahead of the asking host's. */
  readonly clockOffsetMs?: number | undefined;
  /** Its load, if it is too busy for response times to mean anything. */
  readonly overload?: string | undefined;
  /** Why there is no report, or only a part. `isUp`: its kernel accepts connections for the launcher. */
  readonly trouble?: { readonly message: string; readonly isUp?: boolean; readonly isStarting?: boolean } | undefined;
}

/** Why an instance is not healthy. `Leaderless`: all instances of its service stand by. */
export type HealthReason = 'Unresponsive' | 'DiskFull' | 'Leaderless';

/** A row of `orrery status`. */
export interface ExaminedInstance {
  readonly service: string;
  readonly instance: string;
  readonly state: 'running' | 'stopped' | 'restarting';
  readonly processId: number;
  readonly healthy: boolean;
  /** It is only quoted: conclusions come from `reason`. */
  readonly message: string;
  /** Absent for a problem of another kind, and from earlier releases. */
  readonly reason?: HealthReason | undefined;
  readonly lastExitCode?: number | undefined;
  readonly leader?: boolean | undefined;
  /** Absent unless the launcher was asked to examine it. */
  readonly examination?: Examination | undefined;
}

export interface Examination {
  /** Milliseconds since each crash of the last minute, the oldest first. */
  readonly crashAges: readonly number[];
  /** For each round of probes; `null` for one without a response. Absent for what is not probed on the bus. */
  readonly responseTimes?: readonly (readonly (number | null)[])[] | undefined;
  /** Of one of several NATS servers: whether it is connected to another. */
  readonly hasRoutes?: boolean | undefined;
  /** Since an earlier examination of the last half minute found `hasOwnTrouble`. */
  readonly troubleAgeMs?: number | undefined;
  /** How far its clock is ahead of its host's. */
  readonly clockOffsetMs?: number | undefined;
  /** What `orrery logs` needs to find its cluster. */
  readonly logFlags?: string | undefined;
  readonly symptoms: readonly { readonly kind: string; readonly detail: string; readonly ageMs: number }[];
}
