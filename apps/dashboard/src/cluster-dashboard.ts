import type { UserAccess } from '@orrery/client';
import { RemoteHistory } from '@orrery/history';
import { dashboardv1, encodeMessage } from '@orrery/proto';
import { errorMessage, type Timers } from '@orrery/runtime';
import { type ServiceContext, Startup } from '@orrery/service';
import type { Credentials } from './access/sessions.ts';
import { httpsUserApi } from './access/user-api.ts';
import type { DashboardConfig } from './dashboard-config.ts';
import type { DashboardServer } from './dashboard-server.driver.ts';
import { LauncherHealth } from './hosts/launcher-health.ts';
import { OtherHosts } from './hosts/other-hosts.ts';
import type { SiteParts } from './http/dashboard-site.driver.ts';

/** The dashboard as a service. Without a port it still starts: a cluster works without its dashboard. */
export class ClusterDashboard {
  private readonly startup = new Startup();
  private listenError: unknown;

  constructor(
    private readonly config: DashboardConfig,
    private readonly context: ServiceContext,
    private readonly server: DashboardServer,
  ) {}

  async onApplicationBootstrap(): Promise<void> {
    const { bus, subjects, host } = this.context;
    const close = () => this.server.close();
    await this.startup.open(() => this.listen(), close);
    host.death?.addEventListener('abort', () => void close(), { once: true });
    await this.startup.open(
      () => bus.serve(subjects.dashboard(), ({ data }) => this.signIn(data)),
      (subscription) => subscription.stop(),
    );
  }

  async beforeApplicationShutdown(): Promise<void> {
    await this.startup.stop();
  }

  private async listen(): Promise<void> {
    const { port, bindAddress } = this.config;
    for (const candidate of [port, 0]) {
      try {
        await this.server.listen(candidate, bindAddress);
        this.listenError = undefined;
        return;
      } catch (error) {
        this.listenError = error;
        this.context.host.logger.info('dashboard port is not available', {
          port: candidate,
          reason: errorMessage(error),
        });
      }
    }
  }

  private async signIn(data: Uint8Array): Promise<Uint8Array> {
    if (this.listenError) throw new Error(`the dashboard cannot listen: ${errorMessage(this.listenError)}`);
    const { impersonateUser: user, impersonateGroups: groups, ...own } = dashboardv1.SignInRequest.decode(data);
    const access = { ...own, ...(user && { impersonate: { user, groups } }) };
    const url = await this.server.signInUrl(credentialsOf(this.config, access, this.context.host.timers));
    return encodeMessage(dashboardv1.SignInResponse, { url });
  }
}

export function siteOf(config: DashboardConfig, context: ServiceContext): SiteParts {
  const { bus, subjects, host } = context;
  // A deployed dashboard has neither log files nor a launcher.
  const otherHosts = config.logDirectory === undefined ? undefined : new OtherHosts(context);
  const { clusterName = subjects.cluster, allowedHosts, units, logDirectory } = config;
  const readLog =
    logDirectory === undefined
      ? undefined
      : async (unit: string) =>
          otherHosts?.readLog(unit) ??
          (await import('./orrery/service-logs.driver.ts')).readServiceLog(logDirectory, unit);
  return {
    name: clusterName,
    host,
    allowedHosts,
    history: config.hasHistory ? new RemoteHistory(bus, subjects) : undefined,
    cluster: {
      bus,
      subjects,
      host,
      readLog,
      canFork: true,
      otherHosts,
      launcher: otherHosts && new LauncherHealth(context),
      get units() {
        return otherHosts ? [...(units ?? []), ...otherHosts.units] : units;
      },
    },
    bearerCredentials: config.acceptsBearerTokens
      ? (bearerToken) => credentialsOf(config, { bearerToken }, host.timers)
      : undefined,
  };
}

function credentialsOf({ apiServer }: DashboardConfig, user: UserAccess, timers: Timers): Credentials {
  return () => httpsUserApi({ ...user, ...apiServer, proxyUrl: false }, timers);
}
