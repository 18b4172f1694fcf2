import type { Bus, Subjects } from '@orrery/bus';
import type { ApiTransport, ClusterAccess, RestApiClient } from '@orrery/client';
import type { ClusterSource } from '@orrery/diagnosis';
import { type History, HistoryError } from '@orrery/history';
import type { Host } from '@orrery/runtime';
import type { LauncherHealth } from '../hosts/launcher-health.ts';
import type { OtherHosts } from '../hosts/other-hosts.ts';
import { RequestError } from './problem.ts';

/** The API with one user's credentials. */
export interface UserApi {
  readonly client: RestApiClient;
  /** Any path and `Accept`, with the status. Responses have Secret values: mask them. */
  readonly raw: Required<Pick<ApiTransport, 'send' | 'open'>>;
  /** For WebSockets, such as exec. `undefined` in a test cluster without `https`. */
  readonly access: ClusterAccess | undefined;
  close(): void;
}

/** One signed-in browser. The same object for all its requests, so it can key a `WeakMap`. */
export interface Session {
  readonly user: string;
  /** RBAC allows every verb on every resource. Checked again every few seconds. */
  readonly isAdmin: boolean;
  /** `undefined` for a recording. */
  readonly api: UserApi | undefined;
  /** Aborts when the session ends. */
  readonly signal: AbortSignal;
}

/** The same object for all sessions. */
export interface ClusterBus {
  readonly bus: Bus;
  readonly subjects: Subjects;
  /** With the cluster's timers, which may be virtual. */
  readonly host: Host;
  readonly units?: readonly PlannedUnit[] | undefined;
  /** With it, `units` change as hosts come and go. */
  readonly otherHosts?: OtherHosts | undefined;
  /** Left out where no launcher runs the cluster. */
  readonly launcher?: LauncherHealth | undefined;
  /** A launcher serves forks wherever it serves the control API. A test cluster has none. */
  readonly canFork?: boolean;
  /** What a test cluster adds to a diagnosis: it has no mirror pods, and may not serve logs. */
  readonly evidence?: (history: History) => Promise<Pick<ClusterSource, 'logs' | 'stoppedServices'>>;
  /** The fields of the last lines that an instance has logged. Left out where logs are out of reach. */
  readonly readLog?: ((unit: string) => Promise<readonly Readonly<Record<string, unknown>>[]>) | undefined;
}

/** An instance in the cluster's plan. For a service of nodes `instance` is the node, otherwise the same as `unit`. */
export interface PlannedUnit {
  readonly unit: string;
  readonly service: string;
  readonly instance: string;
}

/** What every handler gets. */
export interface Context {
  readonly session: Session;
  /** Only for administrators, and where there is a recorder or a file. */
  readonly history: History | undefined;
  /** Only for administrators, and where the dashboard is connected to a cluster's bus. */
  readonly cluster: ClusterBus | undefined;
  /** `clock` is the cluster's, which may be virtual; `timers` are always real. */
  readonly host: Pick<Host, 'clock' | 'timers' | 'logger' | 'ids'>;
  /** Aborts when the browser no longer wants the result. */
  readonly signal: AbortSignal;
}

export function apiOf({ session }: Context): UserApi {
  if (session.api) return session.api;
  throw new RequestError('unsupported', 'This needs a running cluster. A recording is read-only.');
}

export function historyOf({ session, history }: Context): History {
  if (history) return history;
  if (!session.isAdmin) throw forAdministrators('History is', session);
  throw new HistoryError('unavailable', 'This cluster has no recorder.');
}

export function clusterOf({ session, cluster }: Context, subject = 'Services, traffic and faults are'): ClusterBus {
  if (cluster) return cluster;
  if (!session.isAdmin) throw forAdministrators(subject, session);
  throw new RequestError('unsupported', 'This needs a running cluster. A recording has only its objects.');
}

function forAdministrators(subject: string, { user }: Session): RequestError {
  return new RequestError('forbidden', `${subject} for administrators. You are signed in as ${user}.`);
}
