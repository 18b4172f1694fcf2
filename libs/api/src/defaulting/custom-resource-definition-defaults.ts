import type { CustomResourceDefinition } from '../generated/apiextensions-v1.ts';

const webhookPort = 443;

export function defaultCustomResourceDefinition({ spec, status }: CustomResourceDefinition): void {
  const { names } = spec;
  if (names?.kind) {
    if (!names.singular) names.singular = names.kind.toLowerCase();
    if (!names.listKind) names.listKind = `${names.kind}List`;
  }
  spec.conversion ??= { strategy: 'None' };
  const { clientConfig, conversionReviewVersions } = spec.conversion.webhook ?? {};
  if (!clientConfig && !conversionReviewVersions?.length) delete spec.conversion.webhook;
  const storage = spec.versions?.find((version) => version.storage);
  if (storage && !status.storedVersions?.length) status.storedVersions = [storage.name];
  const { service } = clientConfig ?? {};
  if (service) service.port ??= webhookPort;
}
