import type { AdmissionPlugin } from './admission.ts';
import type { StaticManifestsConfiguration } from './configuration/static-manifests-configuration.ts';
import type { EventRateLimitConfiguration } from './event-rate-limit/event-rate-limit-configuration.ts';
import type { ImagePolicyConfiguration } from './image-policy/image-policy-configuration.ts';
import type { PodSecurityConfiguration } from './pod-security/pod-security-configuration.ts';
import type { ClusterNodeSelectors } from './pods/cluster-node-selectors.ts';
import type { ResourceQuotaConfiguration } from './resource-quota/resource-quota-configuration.ts';
import type { ClusterTolerations } from './tolerations/cluster-tolerations.ts';
import type { WebhookAdmissionConfiguration } from './webhook/webhook-admission-configuration.ts';

/** What an `AdmissionConfiguration` says to single plugins. Data only: all files but static manifests have been read, certificates and keys are PEM texts. */
export interface PluginConfigurations {
  readonly EventRateLimit?: EventRateLimitConfiguration;
  readonly ImagePolicyWebhook?: ImagePolicyConfiguration;
  readonly MutatingAdmissionPolicy?: StaticManifestsConfiguration;
  readonly MutatingAdmissionWebhook?: WebhookAdmissionConfiguration;
  readonly PodNodeSelector?: ClusterNodeSelectors;
  readonly PodSecurity?: PodSecurityConfiguration;
  readonly PodTolerationRestriction?: ClusterTolerations;
  readonly ResourceQuota?: ResourceQuotaConfiguration;
  readonly ValidatingAdmissionPolicy?: StaticManifestsConfiguration;
  readonly ValidatingAdmissionWebhook?: WebhookAdmissionConfiguration;
}

/** A plugin that a configuration can say something to. */
export interface ConfigurablePlugin extends AdmissionPlugin {
  /** The plugin as it is to run. Throws `PluginConfigurationError` where the plugin cannot run with what it is told. */
  configured(configurations: PluginConfigurations): AdmissionPlugin;
}

/** A plugin cannot run as it is configured. */
export class PluginConfigurationError extends Error {
  override readonly name = 'PluginConfigurationError';
  constructor(
    readonly plugin: string,
    reason: string,
    options?: ErrorOptions,
  ) {
    super(`couldn't init admission plugin ${JSON.stringify(plugin)}: ${reason}`, options);
  }
}
