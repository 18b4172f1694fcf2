import {
  type CustomResourceConversion,
  type CustomResourceDefinition,
  dns1035LabelErrors,
  type FieldError,
  forbiddenField,
  invalidValue,
  notSupported,
  repeatsIn,
  required,
  validateWebhookClient,
  type WebhookConversion,
} from '@orrery/api';
import { conditionIsTrue } from './definition-condition.ts';

const reviewVersions = ['v1', 'v1beta1'];

/** How versions are converted, with the paths of upstream's internal form. */
export function validateConversion(conversion: CustomResourceConversion | undefined, path: string): FieldError[] {
  if (!conversion) return [];
  const { strategy, webhook } = conversion;
  const findings = validateChoice(strategy, ['None', 'Webhook'], `${path}.strategy`);
  if (strategy === 'Webhook') return [...findings, ...validateWebhook(webhook, path)];
  const detail = 'should not be set when strategy is not set to Webhook';
  if (webhook?.clientConfig) findings.push(forbiddenField(`${path}.webhookClientConfig`, detail));
  if ((webhook?.conversionReviewVersions ?? []).length > 0) {
    findings.push(forbiddenField(`${path}.conversionReviewVersions`, detail));
  }
  return findings;
}

function validateWebhook(webhook: WebhookConversion | undefined, path: string): FieldError[] {
  const { clientConfig, conversionReviewVersions } = webhook ?? {};
  const at = `${path}.webhookClientConfig`;
  return [
    ...(clientConfig
      ? validateWebhookClient(clientConfig, at)
      : [required(at, 'required when strategy is set to Webhook')]),
    ...validateReviewVersions(conversionReviewVersions ?? [], `${path}.conversionReviewVersions`),
  ];
}

function validateReviewVersions(versions: readonly string[], path: string): FieldError[] {
  if (versions.length === 0) return [required(path)];
  const repeats = repeatsIn(versions);
  const findings = versions.flatMap((version, i) => {
    if (repeats.has(i)) return [invalidValue(`${path}[${i}]`, version, 'duplicate version')];
    return dns1035LabelErrors(version).map((text) => invalidValue(`${path}[${i}]`, version, text));
  });
  if (versions.some((version) => reviewVersions.includes(version))) return findings;
  return [...findings, invalidValue(path, versions, `must include at least one of ${reviewVersions.join(', ')}`)];
}

/** A new CRD may have a placeholder, which a CA injector replaces. An established one may not go back to it. */
export function validateCaBundleUpdate(crd: CustomResourceDefinition, old: CustomResourceDefinition): FieldError[] {
  const bundle = unusableCaBundle(crd);
  if (bundle === undefined || !conditionIsTrue(old, 'Established') || unusableCaBundle(old) !== undefined) return [];
  return [
    invalidValue(
      'spec.conversion.webhookClientConfig.caBundle',
      bundle,
      'unable to load root certificates: unable to parse bytes as PEM block',
    ),
  ];
}

function unusableCaBundle({ spec: { conversion } }: CustomResourceDefinition): string | undefined {
  const bundle = conversion?.strategy === 'Webhook' ? conversion.webhook?.clientConfig?.caBundle : undefined;
  return bundle && !Buffer.from(bundle, 'base64').includes('-----BEGIN CERTIFICATE-----') ? bundle : undefined;
}

/** A field that must hold one of the supported values. */
export function validateChoice(value: string | undefined, supported: readonly string[], path: string): FieldError[] {
  if (!value) return [required(path)];
  return supported.includes(value) ? [] : [notSupported(path, value, supported)];
}
