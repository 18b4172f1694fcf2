import { readKubeconfig } from '@orrery/client';
import type { ServicePlan } from '@orrery/cluster';
import { busUserApi, DashboardServer, httpsUserApi } from '@orrery/dashboard';
import { RemoteHistory } from '@orrery/history';
import { SystemTimers } from '@orrery/runtime';
import type { TestCluster, TestConnection } from './test-cluster.ts';
import type { TestDiagnosis } from './test-diagnosis.ts';

/** Options of `cluster.dashboard`. */
export interface DashboardOptions {
  /** Whose RBAC permissions the browser gets. Default: an administrator's. */
  readonly user?: string;
  /** The view to open: `/changes`. Default `/`. */
  readonly path?: string;
}

/** Where a test cluster's dashboard is served. */
export interface Dashboard {
  /** Signs in one browser, once. */
  readonly url: string;
  /** `http://127.0.0.1:40123`. */
  readonly origin: string;
}

/** The dashboard of a test cluster. It starts on first use, and never moves virtual time. */
export class TestDashboard {
  private readonly timers = new SystemTimers();
  private started: Promise<[DashboardServer, TestConnection]> | undefined;

  constructor(
    private readonly cluster: TestCluster,
    private readonly plans: () => readonly ServicePlan[],
    private readonly evidence: TestDiagnosis['present'],
  ) {}

  async open({ user, path = '/' }: DashboardOptions): Promise<Dashboard> {
    if (!path.startsWith('/')) throw new TypeError(`dashboard: path must start with "/", but is "${path}"`);
    this.started ??= this.start();
    const [server, { bus, subjects }] = await this.started;
    const { kubeconfig } = this.cluster;
    const credentials = () =>
      kubeconfig === undefined
        ? busUserApi(bus, subjects, user ?? 'system:admin', this.timers)
        : httpsUserApi({ ...readKubeconfig(kubeconfig), ...(user && { impersonate: { user } }) }, this.timers);
    return { url: await server.signInUrl(credentials, path), origin: server.origin };
  }

  async close(): Promise<void> {
    // `open` has reported a failed start.
    const started = await this.started?.catch(() => undefined);
    await started?.[0].close();
  }

  private async start(): Promise<[DashboardServer, TestConnection]> {
    const connection = await this.cluster.connect('dashboard');
    await this.cluster.recording();
    // Not that of `recording()`, whose queries move virtual time.
    const history = new RemoteHistory(connection.bus, connection.subjects);
    const host = { ...connection.host, timers: this.timers };
    const readLog = async (unit: string) =>
      this.cluster.log.lines.flatMap(({ fields, ...line }) => (fields.unit === unit ? [{ ...fields, ...line }] : []));
    const cluster = { ...connection, units: this.plans(), readLog, evidence: this.evidence };
    const server = new DashboardServer({ name: 'test', host, history, cluster });
    await server.listen();
    return [server, connection];
  }
}
