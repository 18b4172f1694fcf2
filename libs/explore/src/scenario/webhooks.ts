import type { CustomResourceDefinition, ValidatingWebhookConfiguration } from '@orrery/api/objects';
import type { ManifestObject } from './scenario.ts';

interface ClientConfig {
  url?: string;
  caBundle?: string;
  service?: { readonly path?: string };
}

/** The client configurations of admission and conversion webhooks that name a Service. */
export function serviceWebhooksOf(object: ManifestObject): ClientConfig[] {
  const webhooks =
    object.kind === 'CustomResourceDefinition'
      ? [(object as CustomResourceDefinition).spec?.conversion?.webhook]
      : object.kind.endsWith('WebhookConfiguration')
        ? ((object as ValidatingWebhookConfiguration).webhooks ?? [])
        : [];
  return webhooks.flatMap((webhook) => (webhook?.clientConfig?.service ? [webhook.clientConfig] : []));
}

/** A copy whose webhooks are called on loopback, where the operator listens. */
export function withLocalWebhooks(object: ManifestObject, port: number, ca: string): ManifestObject {
  const copy = structuredClone(object);
  for (const config of serviceWebhooksOf(copy)) {
    config.url = `https://127.0.0.1:${port}/${config.service?.path?.replace(/^\//, '') ?? ''}`;
    config.caBundle = Buffer.from(ca).toString('base64');
    delete config.service;
  }
  return copy;
}
