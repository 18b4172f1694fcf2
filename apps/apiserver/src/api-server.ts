import type { BeforeApplicationShutdown, OnApplicationBootstrap } from '@nestjs/common';
import type { Host, Logger } from '@orrery/runtime';
import { type CertificateHolder, type HealthCheck, type Part, Startup } from '@orrery/service';
import type { ApiServerConfig } from './config/api-server-config.ts';
import type { ApiServerParts } from './server-parts.ts';

/** The parts of an API server, from start to stop. */
export class ApiServer
  implements OnApplicationBootstrap, BeforeApplicationShutdown, HealthCheck, CertificateHolder<ApiServerConfig>
{
  readonly checkName = 'cache';
  private readonly startup = new Startup();

  constructor(
    private readonly parts: ApiServerParts,
    private readonly host: Host,
  ) {}

  health(): string | undefined {
    return this.parts.cache.problem ?? this.parts.etcd?.feed.problem();
  }

  renewCertificates({ https, kubelet, proxyClient, componentRights }: ApiServerConfig): void {
    const { parts } = this;
    if (componentRights) parts.components.replace(componentRights);
    if (https) {
      parts.https?.useCertificates(https);
      parts.authentication.clientAuthorities?.replace(https.clientCertificateAuthority);
    }
    if (kubelet) parts.kubelets?.useCertificates(kubelet);
    if (proxyClient) parts.aggregation.useCertificates(proxyClient);
  }

  /** The HTTPS port in use. */
  get port(): number | undefined {
    return this.parts.https?.port;
  }

  async onApplicationBootstrap(): Promise<void> {
    for (const part of partsInOrder(this.parts, this.host.logger)) {
      await this.startup.run(part);
      this.parts.phase.started.add(part);
    }
  }

  beforeApplicationShutdown(): Promise<void> {
    return this.startup.stop();
  }
}

/** The HTTPS port and the cache first, then what the cluster needs to exist, then the controllers, and the bus when all of it is there. */
function partsInOrder(parts: ApiServerParts, logger: Logger): Part[] {
  const { etcd, cache, rbac, nodeReferences, bootstrap, roles, addressRepair, definitions } = parts;
  const { webhooks, audit, encryption, authentication, authorization } = parts;
  const { busFace, https, flowController, keeper, phase, aggregation, podRules } = parts;
  const all: (Part | undefined)[] = [
    audit,
    encryption,
    authorization,
    parts.staticManifests,
    webhooks,
    etcd && {
      start: () => etcd.storage.connection.mustAnswer(logger),
      stop: () => etcd.storage.close(),
    },
    etcd?.feed,
    {
      // Providers that are slow or down are looked for meanwhile.
      start: () => void authentication.issuers.start(),
      stop: () => authentication.issuers.stop(),
    },
    authentication.signer,
    // Before the cache: `/readyz` answers meanwhile.
    https,
    cache,
    { start: () => parts.requestLog.start(), stop: () => undefined },
    rbac,
    nodeReferences,
    etcd?.compaction,
    flowController,
    bootstrap,
    roles,
    keeper,
    addressRepair,
    definitions,
    podRules,
    aggregation,
    // Nobody is served any more when the parts behind begin to stop.
    https && { stop: () => https.stop() },
    parts.state,
    busFace,
    {
      stop: () => {
        phase.stopping = true;
      },
    },
  ];
  return all.filter((part) => part !== undefined);
}
