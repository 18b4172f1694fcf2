import { basename, dirname } from 'node:path';
import { endsStreamsOf, surveySubjects } from '@orrery/bus';
import { type BuiltInService, deployedPorts, serviceModule } from '@orrery/service';
import type { DashboardConfig } from './dashboard-config.ts';

export { busUserApi, httpsUserApi } from './access/user-api.ts';
export { type DashboardConfig, defaultDashboardPort } from './dashboard-config.ts';
export { DashboardServer } from './dashboard-server.driver.ts';
export { healthSubject, hostsSubject } from './hosts/hosts-subject.ts';
export { serveRecording } from './serve-recording.ts';

/** The web UI. It has no user in the API: each session brings its own credentials. */
export const dashboardService: BuiltInService<DashboardConfig> = {
  name: 'dashboard',
  hasRealTimers: true,
  rights: (subjects) => ({
    publish: [
      subjects.history(),
      subjects.fork(),
      // Of the recorder, and of each node's log collector.
      endsStreamsOf(),
      `${subjects.cluster}.logs.>`,
      `${subjects.cluster}.status.>`,
      `${subjects.cluster}.chaos.>`,
      ...surveySubjects,
    ],
    subscribe: [subjects.dashboard()],
  }),
  settings: ({ dashboardPort, apiPort, certificates, layout }) =>
    dashboardPort === undefined
      ? undefined
      : {
          port: dashboardPort,
          apiServer: {
            server: `https://127.0.0.1:${apiPort}`,
            certificateAuthority: certificates.authority.certificate,
          },
          clusterName: nameOf(layout.root),
          logDirectory: layout.logs,
        },
  module: serviceModule(async () => (await import('./dashboard.module.ts')).DashboardModule),
  // Plain HTTP: users come through `kubectl port-forward`, which no NetworkPolicy applies to.
  deployment: { serves: { port: deployedPorts.dashboard, to: 'components' } },
  settingNames: {
    port: true,
    bindAddress: true,
    allowedHosts: true,
    acceptsBearerTokens: true,
    apiServer: true,
    clusterName: true,
    hasHistory: true,
    units: true,
    logDirectory: true,
  },
};

/** A cluster in `shop/.orrery` is called `shop`. */
function nameOf(dataDirectory: string): string {
  const name = basename(dataDirectory);
  return name.startsWith('.') ? basename(dirname(dataDirectory)) : name;
}
