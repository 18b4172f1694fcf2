import type { Node } from '@orrery/api/objects';
import type { CertificateHolder } from '@orrery/service';
import type { MetricsServerConfig } from '../metrics-server-config.ts';
import { scrapeKubelet } from './kubelet-scrape.driver.ts';

/** Scrapes with the newest client certificate. */
export class KubeletScraper implements CertificateHolder<MetricsServerConfig> {
  constructor(private config: MetricsServerConfig) {}

  scrape(node: Node): Promise<string> {
    return scrapeKubelet(node, this.config);
  }

  renewCertificates(config: MetricsServerConfig): void {
    this.config = config;
  }
}
