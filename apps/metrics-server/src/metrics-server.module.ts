import { Module } from '@nestjs/common';
import { MetricsApi, metricsVersions } from '@orrery/api/metrics';
import {
  CONFIG,
  HOST,
  Manager,
  metricsServerUser,
  provide,
  provideClass,
  provideManager,
  type Token,
} from '@orrery/service';
import { MetricsListener } from './metrics-api/metrics-listener.driver.ts';
import { MetricsServer } from './metrics-server.ts';
import type { MetricsServerConfig } from './metrics-server-config.ts';
import { KubeletScraper } from './usage/kubelet-scraper.ts';
import { measuredScrapes } from './usage/measured-scrapes.ts';
import { NodeUsages } from './usage/node-usages.ts';

const SERVER_CONFIG: Token<MetricsServerConfig> = CONFIG;

/** The metrics API, served from what is scraped from the kubelets. */
@Module({
  providers: [
    provideManager(SERVER_CONFIG, ({ kubeconfig }) => ({ user: metricsServerUser, kubeconfig })),
    provideClass(KubeletScraper, [SERVER_CONFIG]),
    provide(
      NodeUsages,
      [KubeletScraper, HOST, Manager],
      (scraper, host, { metrics }) =>
        new NodeUsages(
          measuredScrapes((node) => scraper.scrape(node), metrics, host.clock),
          host,
        ),
    ),
    provide(
      MetricsApi,
      [Manager, NodeUsages, SERVER_CONFIG],
      ({ cluster }, usages, config) => new MetricsApi(cluster.api, usages, metricsVersions(config)),
    ),
    provideClass(MetricsListener, [SERVER_CONFIG, MetricsApi]),
    provideClass(MetricsServer, [SERVER_CONFIG, Manager, MetricsListener]),
  ],
})
export class MetricsServerModule {}
