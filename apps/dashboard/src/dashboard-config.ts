import type { PlannedUnit } from './endpoint/index.ts';

export const defaultDashboardPort = 6480;

export interface DashboardConfig {
  /** Plain HTTP. If it is taken, a free one is used. */
  readonly port: number;
  /** Default 127.0.0.1. Put a TLS proxy in front of any other. */
  readonly bindAddress?: string;
  /** Names under which browsers may reach it, besides those of loopback. */
  readonly allowedHosts?: readonly string[];
  /** Users may sign in with a bearer token. Default: only with an address from `orrery dashboard`. */
  readonly acceptsBearerTokens?: boolean;
  /** Gets each user's requests, with that user's credentials. */
  readonly apiServer: DashboardApiServer;
  /** Shown on the page. */
  readonly clusterName?: string;
  /** Whether the cluster has a recorder. */
  readonly hasHistory?: boolean;
  /** The instances to show. */
  readonly units?: readonly PlannedUnit[];
  /** Where the instances' log files are. Default: logs are not shown. */
  readonly logDirectory?: string;
}

export interface DashboardApiServer {
  /** Its URL. */
  readonly server: string;
  /** PEM. */
  readonly certificateAuthority: string;
  /** The name in its certificate. Default: the URL's host. */
  readonly tlsServerName?: string;
}
