import { Module } from '@nestjs/common';
import { ResourceTable } from '@orrery/api';
import { type Host, SystemClock } from '@orrery/runtime';
import { BUS, HOST, MetricsRegistry, provide, SUBJECTS, token } from '@orrery/service';
import { ApiAggregation } from '../aggregation/api-aggregation.ts';
import { AuditBackends } from '../audit/audit-backends.ts';
import { AuditTrail } from '../audit/audit-trail.ts';
import { Impersonation } from '../authentication/impersonation.ts';
import { Authorizer } from '../authorization/authorizer.ts';
import { ObjectCache } from '../cache/object-cache.ts';
import { ClockLinks } from '../clock-links/clock-links.ts';
import type { AuditConfig } from '../config/api-server-config.ts';
import { DefinitionCatalog } from '../custom-resources/definition-catalog.ts';
import { FlowConfiguration } from '../flow-control/flow-configuration.ts';
import { FlowControlDumps } from '../flow-control/flow-control-dumps.ts';
import { FlowControlMetrics } from '../flow-control/flow-control-metrics.ts';
import { FlowController } from '../flow-control/flow-controller.ts';
import { FlowGate } from '../flow-control/flow-gate.ts';
import { RequestWidth } from '../flow-control/request-width.ts';
import { BusFace } from '../http/bus-face.ts';
import { HttpsServer } from '../http/https-server.driver.ts';
import { whenFilled } from '../http/when-filled.ts';
import { ClientCertificateMetrics } from '../metrics/client-certificate-metrics.ts';
import { RequestMetrics } from '../metrics/request-metrics.ts';
import { RequestDeadline } from '../pipeline/request-deadline.ts';
import { RequestPipeline, type RequestRoutes } from '../pipeline/request-pipeline.ts';
import { WriteCauses } from '../pipeline/write-causes.ts';
import { isUnsafeDeletion } from '../registry/unreadable-object-deleter.ts';
import { RequestLogKeeper } from '../request-log/request-log-keeper.ts';
import { HealthRoutes } from '../server-info/health-routes.ts';
import { AUTHENTICATION, AuthenticationModule } from './authentication.module.ts';
import { AuthorizationModule } from './authorization.module.ts';
import { ControlModule, RESOURCE_ROUTE } from './control.module.ts';
import { RoutesModule } from './routes.module.ts';
import { SERVER_CONFIG } from './server-config.ts';
import { StorageModule } from './storage.module.ts';

export const AUDIT = token<AuditBackends | undefined>('AUDIT');
export const HTTPS = token<HttpsServer | undefined>('HTTPS');
const ROUTES = token<RequestRoutes>('ROUTES');

/** The stages that each request passes before its route, and the two ways into them: HTTPS and the bus. */
@Module({
  imports: [StorageModule, AuthenticationModule, AuthorizationModule, RoutesModule, ControlModule],
  providers: [
    provide(
      AUDIT,
      [SERVER_CONFIG, HOST, MetricsRegistry],
      ({ audit }, host, metrics) => audit && new AuditBackends(audit, host, metrics),
    ),
    provide(FlowController, [ObjectCache, MetricsRegistry, HOST], (cache, registry, host) => {
      const metrics = new FlowControlMetrics(registry);
      const controller = new FlowController(new FlowConfiguration(ResourceTable.builtIn(), cache), metrics, host);
      metrics.watchLevels(registry, () => controller.levels);
      return controller;
    }),
    provide(ROUTES, [RESOURCE_ROUTE, ApiAggregation, FlowController], (resource, aggregation, flowController) => {
      const dumps = new FlowControlDumps(flowController);
      return {
        resource,
        path: async (request, { path }, user) =>
          dumps.answer(path, request.query) ?? aggregation.pathAnswer(request, user),
        isRemote: (path) => aggregation.isRemote(path),
        remote: (request, user) => aggregation.remoteAnswer(request, user),
      };
    }),
    provide(
      RequestPipeline,
      {
        config: SERVER_CONFIG,
        resources: DefinitionCatalog,
        cache: ObjectCache,
        authentication: AUTHENTICATION,
        audit: AUDIT,
        flowController: FlowController,
        authorizer: Authorizer,
        routes: ROUTES,
        registry: MetricsRegistry,
        requestLog: RequestLogKeeper,
        host: HOST,
      },
      ({
        config,
        resources,
        cache,
        authentication,
        audit,
        flowController,
        authorizer,
        routes,
        registry,
        requestLog,
        host,
      }) => {
        const isServed = (group: string, version: string, resource: string) =>
          resources.find(group, version, resource) !== undefined;
        const stages = {
          authenticator: authentication.requests,
          audit: audit && auditTrail(config.audit, audit, registry, host),
          impersonation: new Impersonation(authorizer, resources.table.release),
          interceptor: config.interceptor,
          clockLinks: new ClockLinks(config.controlApi ? host.clockFollowers : undefined, cache, host.timers),
          flowGate: new FlowGate(flowController, new RequestWidth(resources, cache)),
          authorizer,
          deadline: new RequestDeadline(host.timers),
          causes: config.recordsCauses === false ? undefined : new WriteCauses(host.clock),
          requestLog,
          metrics: new RequestMetrics(registry, host.clock, isServed),
          certificateMetrics: new ClientCertificateMetrics(registry, new SystemClock()),
        };
        return new RequestPipeline(resources, stages, routes, host);
      },
    ),
    provide(
      HTTPS,
      [SERVER_CONFIG, ObjectCache, HealthRoutes, RequestPipeline, ResourceTable, HOST],
      (config, cache, health, pipeline, { release }, host) => {
        if (config.https === undefined) return undefined;
        const server = new HttpsServer(
          { ...config.https, proxyCertificateAuthority: config.authentication?.proxy?.certificateAuthority },
          whenFilled(cache, health, pipeline, (request) => isUnsafeDeletion(request, release)),
          host.timers,
          host.logger,
        );
        host.death?.addEventListener('abort', () => void server.stop());
        return server;
      },
    ),
    provide(
      BusFace,
      [BUS, SUBJECTS, RequestPipeline, SERVER_CONFIG, ObjectCache],
      (bus, subjects, pipeline, { sharesObjects }, cache) =>
        new BusFace(bus, subjects, pipeline, sharesObjects, () => cache.problem === undefined),
    ),
  ],
  exports: [AUDIT, FlowController, HTTPS, BusFace],
})
export class PipelineModule {}

function auditTrail(
  audit: AuditConfig | undefined,
  backends: AuditBackends,
  registry: MetricsRegistry,
  host: Host,
): AuditTrail {
  const levels = registry.counter({
    name: 'apiserver_audit_level_total',
    help: 'Counter of policy levels for audit events (1 per request).',
    labels: ['level'],
  });
  return new AuditTrail(audit?.policy ?? { rules: [] }, backends, host.clock, (level) => levels.of(level).add());
}
