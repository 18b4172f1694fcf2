/** How one part of a running cluster is doing, for `orrery status`. */
export interface UnitStatus {
  readonly service: string;
  readonly instance: string;
  readonly state: 'running' | 'stopped' | 'restarting';
  /** The process that it lives in; 0 when stopped. */
  readonly processId: number;
  readonly healthy: boolean;
  /** What is wrong, where something is. */
  readonly message: string;
  /** The kind of problem, for programs. Absent for any other kind, and from earlier releases. */
  readonly reason?: 'Unresponsive' | 'DiskFull' | 'Leaderless';
  /** Of a NATS server that serves, although `message` names events that are gone. `orrery status` shows it as unhealthy. */
  readonly hasLostEvents?: boolean;
  readonly version: string;
  /** In a deployment: the tag that follows from the content of its image. */
  readonly build?: string | undefined;
  /** Starts after the first one, by this launcher. Absent where a process of an earlier launcher still runs. */
  readonly restarts?: number;
  /** Of the last process that crashed or was killed, as a shell reports it; 0 or absent after an orderly stop. */
  readonly lastExitCode?: number;
  /** Whether it leads its service; a NATS server: the registry log. Absent for a service without a leader. */
  readonly leader?: boolean;
  /** What a storage member has applied, a NATS server has stored, or a consumer of the registry log has received. */
  readonly revision?: number;
  /** Revisions by which it is behind the newest one. */
  readonly lag?: number;
  /** Of a user's service: the subjects that it serves, without the cluster's name. */
  readonly serves?: readonly string[];
}

/** What a running unit reports of itself. */
export type UnitHealth = Pick<
  UnitStatus,
  'healthy' | 'message' | 'reason' | 'hasLostEvents' | 'version' | 'build' | 'leader' | 'revision'
>;

/**
 * One part of a running cluster that can be started and stopped by itself: the broker, or a service in this process or in one of its own.
 * All methods may be called in any state; each brings the unit to where its name says.
 */
export interface Unit {
  readonly service: string;
  readonly instance: string;
  /** Of a running NATS server: the base of its monitoring endpoints, which is a secret. */
  readonly monitoringUrl?: string | undefined;
  /** Milliseconds since each crash of the last minute, the oldest first. */
  readonly crashAges?: readonly number[];
  /** Resolves when the unit is ready for work. */
  start(): Promise<void>;
  /** Ends the unit in good order. */
  stop(): Promise<void>;
  /** Ends the unit as a crash would (SIGKILL); it comes back by itself. Throws `CannotKillError` where that would end the launcher too. */
  kill(): Promise<void>;
  status(): Promise<UnitStatus>;
}
