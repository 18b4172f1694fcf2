import { Module } from '@nestjs/common';
import { CONFIG, CONTEXT, METRICS, provide, provideClass, type Token } from '@orrery/service';
import { ClusterDashboard, siteOf } from './cluster-dashboard.ts';
import type { DashboardConfig } from './dashboard-config.ts';
import { DashboardServer } from './dashboard-server.driver.ts';

const DASHBOARD_CONFIG: Token<DashboardConfig> = CONFIG;

/** The server responds to browsers; the cluster dashboard opens its port, and issues sign-in addresses on the bus. */
@Module({
  providers: [
    provide(DashboardServer, [DASHBOARD_CONFIG, CONTEXT, METRICS], (config, context, metrics) =>
      new DashboardServer(siteOf(config, context)).measureIn(metrics),
    ),
    provideClass(ClusterDashboard, [DASHBOARD_CONFIG, CONTEXT, DashboardServer]),
  ],
})
export class DashboardModule {}
