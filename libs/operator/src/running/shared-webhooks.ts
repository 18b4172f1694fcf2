import type { KeyPair } from '@orrery/certificates';
import type { PlannedCluster } from '@orrery/service';

const ports = { first: 16_000, count: 1_000 };

/** All instances register the same URL and the same CA. With several servers it is on loopback, so each API server calls the instance on its own host. */
export interface SharedWebhooks {
  readonly port: number;
  readonly authority: KeyPair;
  /** In a deployment, the name of the Service in front of all replicas. Default: the instance's address. */
  readonly host?: string;
}

/** A service's settings, with its `SharedWebhooks` where it needs them. The port follows from its name. */
export function withSharedWebhooks(settings: object, name: string, cluster: PlannedCluster): object {
  const authority = cluster.serverNumber && cluster.certificates.webhookAuthority;
  if (!authority) return settings;
  const offset = Buffer.from(name).reduce((hash, byte) => (hash * 31 + byte) % ports.count, 0);
  return { ...settings, orreryWebhooks: { port: ports.first + offset, authority } };
}

/** The reverse. */
export function splitSharedWebhooks(all: unknown): { config: unknown; webhooks?: SharedWebhooks } {
  const { orreryWebhooks: webhooks, ...config } = Object(all);
  return webhooks ? { config, webhooks } : { config: all };
}
