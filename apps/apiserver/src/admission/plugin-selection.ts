import { defaultRelease, type Feature } from '@orrery/api';
import type { AdmissionPlugin } from './admission.ts';
import type { ConfigurablePlugin, PluginConfigurations } from './plugin-configurations.ts';

/** Which plugins run, beyond those that run by default: names as of upstream's `--enable-admission-plugins` and `--disable-admission-plugins`. */
export interface AdmissionSelection {
  readonly enable?: readonly string[];
  /** A name in both lists is off. */
  readonly disable?: readonly string[];
  /** What single plugins are told, as `readAdmissionConfiguration` gives it. */
  readonly configuration?: PluginConfigurations;
}

/** The configuration names a plugin that does not exist. */
export class UnknownAdmissionPluginError extends Error {
  override readonly name = 'UnknownAdmissionPluginError';
  constructor(
    readonly plugin: string,
    known: readonly string[],
  ) {
    super(`"${plugin}" is not in the list of known admission plugins: ${known.join(', ')}`);
  }
}

/** Upstream's order, which no configuration changes. */
const order = [
  'AlwaysAdmit',
  'NamespaceAutoProvision',
  'NamespaceLifecycle',
  'NamespaceExists',
  'LimitPodHardAntiAffinityTopology',
  'LimitRanger',
  'ServiceAccount',
  'NodeRestriction',
  'TaintNodesByCondition',
  'AlwaysPullImages',
  'ImagePolicyWebhook',
  'PodSecurity',
  'PodNodeSelector',
  'Priority',
  'DefaultTolerationSeconds',
  'PodTolerationRestriction',
  'EventRateLimit',
  'ExtendedResourceToleration',
  'DefaultStorageClass',
  'StorageObjectInUseProtection',
  'OwnerReferencesPermissionEnforcement',
  'PersistentVolumeClaimResize',
  'RuntimeClass',
  'CertificateApproval',
  'CertificateSigning',
  'ClusterTrustBundleAttest',
  'CertificateSubjectRestriction',
  'DefaultIngressClass',
  'DenyServiceExternalIPs',
  'PodTopologyLabels',
  'NodeDeclaredFeatureValidator',
  'PodResizeValidator',
  'MutatingAdmissionPolicy',
  'MutatingAdmissionWebhook',
  'ValidatingAdmissionPolicy',
  'ValidatingAdmissionWebhook',
  'ResourceQuota',
  'AlwaysDeny',
];

/** Upstream's, but for NodeRestriction, which clusters made by kubeadm have as well: nodes are authorized one by one. */
const offByDefault: ReadonlySet<string> = new Set([
  'AlwaysAdmit',
  'NamespaceAutoProvision',
  'NamespaceExists',
  'LimitPodHardAntiAffinityTopology',
  'AlwaysPullImages',
  'ImagePolicyWebhook',
  'PodNodeSelector',
  'PodTolerationRestriction',
  'EventRateLimit',
  'ExtendedResourceToleration',
  'OwnerReferencesPermissionEnforcement',
  'DenyServiceExternalIPs',
  'AlwaysDeny',
]);

/** Plugins that can always be named, but run only with their features. */
const features: Readonly<Record<string, readonly Feature[]>> = {
  MutatingAdmissionPolicy: ['MutatingAdmissionPolicy'],
  NodeDeclaredFeatureValidator: ['NodeDeclaredFeatures'],
  PodResizeValidator: ['podResizesAreCheckedAgainstNodes'],
  PodTopologyLabels: ['PodTopologyLabelsAdmission'],
};

/** The plugins that run, in upstream's order and as configured. Throws `UnknownAdmissionPluginError` and `PluginConfigurationError`. */
export function selectPlugins(
  plugins: readonly AdmissionPlugin[],
  selection: AdmissionSelection = {},
  release = defaultRelease,
): AdmissionPlugin[] {
  const { enable = [], disable = [], configuration = {} } = selection;
  const known = order.filter((name) => plugins.some((plugin) => plugin.name === name));
  for (const name of [...enable, ...disable]) {
    if (!known.includes(name)) throw new UnknownAdmissionPluginError(name, known);
  }
  return plugins
    .filter(({ name }) => runs(name, selection))
    .filter(({ name }) => (features[name] ?? []).every((feature) => release.has(feature)))
    .sort((a, b) => order.indexOf(a.name) - order.indexOf(b.name))
    .map((plugin) => (isConfigurable(plugin) ? plugin.configured(configuration) : plugin));
}

/** Does the plugin of this name run? */
export function runs(name: string, { enable = [], disable = [] }: AdmissionSelection): boolean {
  return !disable.includes(name) && (enable.includes(name) || !offByDefault.has(name));
}

function isConfigurable(plugin: AdmissionPlugin): plugin is ConfigurablePlugin {
  return 'configured' in plugin;
}
