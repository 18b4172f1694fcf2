import type { MutatingWebhookConfiguration, ValidatingWebhookConfiguration } from '@orrery/api';
import type { Host } from '@orrery/runtime';
import type { Authorizer } from '../../authorization/authorizer.ts';
import type { ObjectVersions } from '../../custom-resources/object-versions.ts';
import type { AdmissionMetrics } from '../../metrics/admission-metrics.ts';
import type { WebhookCallLog } from '../../request-log/webhook-call-log.ts';
import type { WebhookClient } from '../../webhooks/webhook-client.ts';
import type { AdmissionPlugin } from '../admission.ts';
import type { ConfigurationSource } from '../matching/configuration-source.ts';
import type { RequestMatcher } from '../matching/request-matcher.ts';
import { MutatingWebhookAdmission } from './mutating-webhook-admission.ts';
import { ValidatingWebhookAdmission } from './validating-webhook-admission.ts';
import { WebhookCaller } from './webhook-caller.ts';
import { WebhookConditions } from './webhook-conditions.ts';
import { WebhookSource } from './webhook-source.ts';

/** What webhooks are found, matched and called with. */
export interface WebhookDependencies {
  readonly matcher: RequestMatcher;
  readonly authorizer: Authorizer;
  readonly versions: Pick<ObjectVersions, 'convert'>;
  readonly client: WebhookClient;
  readonly source: ConfigurationSource;
  readonly metrics: AdmissionMetrics;
  readonly calls: WebhookCallLog;
  readonly host: Pick<Host, 'clock' | 'ids' | 'logger'>;
}

/** `MutatingAdmissionWebhook` and `ValidatingAdmissionWebhook`. */
export function webhookPlugins(parts: WebhookDependencies): AdmissionPlugin[] {
  const { matcher, versions, client, source, metrics, calls, host } = parts;
  const conditions = new WebhookConditions(parts);
  const caller = new WebhookCaller(matcher, conditions, versions, client, metrics, calls, host);
  const mutating = new WebhookSource<MutatingWebhookConfiguration>(source, 'mutatingwebhookconfigurations');
  const validating = new WebhookSource<ValidatingWebhookConfiguration>(source, 'validatingwebhookconfigurations');
  return [
    new MutatingWebhookAdmission(mutating, caller, versions, host.logger),
    new ValidatingWebhookAdmission(validating, caller, host.logger),
  ];
}
