import { dirname, isAbsolute, join } from 'node:path';
import { isRecord, TypeSchemas } from '@orrery/api';
import { readYaml, type YamlDocument } from '@orrery/api/yaml';
import { errorMessage } from '@orrery/runtime';
import {
  ConfigurationFault,
  type ConfigurationKind,
  decodeConfiguration,
  WrongKindFault,
} from '../config/decode-configuration.ts';
import type { FileReader } from './configuration/admission-files.ts';
import { readPolicyConfiguration } from './configuration/static-manifests-configuration.ts';
import { readEventRateLimitConfiguration } from './event-rate-limit/event-rate-limit-configuration.ts';
import { readImagePolicyConfiguration } from './image-policy/image-policy-configuration.ts';
import { PluginConfigurationError, type PluginConfigurations } from './plugin-configurations.ts';
import { type AdmissionSelection, runs } from './plugin-selection.ts';
import { readPodSecurityConfiguration } from './pod-security/pod-security-configuration.ts';
import { readClusterNodeSelectors } from './pods/cluster-node-selectors.ts';
import { readResourceQuotaConfiguration } from './resource-quota/resource-quota-configuration.ts';
import { readClusterTolerations } from './tolerations/cluster-tolerations.ts';
import { readWebhookAdmissionConfiguration } from './webhook/webhook-admission-configuration.ts';

/** A file is no `AdmissionConfiguration`. What is wrong with the part of one plugin is a `PluginConfigurationError`. */
export class AdmissionConfigurationError extends Error {
  override readonly name = 'AdmissionConfigurationError';
}

type PluginName = keyof PluginConfigurations;
type Readers = {
  readonly [Name in PluginName]-?: (document: YamlDocument, readFile: FileReader) => PluginConfigurations[Name];
};

interface PluginEntry {
  readonly name?: string;
  readonly path?: string;
  readonly configuration?: unknown;
}

const readers: Readers = {
  EventRateLimit: readEventRateLimitConfiguration,
  ImagePolicyWebhook: readImagePolicyConfiguration,
  MutatingAdmissionPolicy: (document) => readPolicyConfiguration(document, 'MutatingAdmissionPolicyConfiguration'),
  MutatingAdmissionWebhook: readWebhookAdmissionConfiguration,
  PodNodeSelector: readClusterNodeSelectors,
  PodSecurity: readPodSecurityConfiguration,
  PodTolerationRestriction: readClusterTolerations,
  ResourceQuota: readResourceQuotaConfiguration,
  ValidatingAdmissionPolicy: (document) => readPolicyConfiguration(document, 'ValidatingAdmissionPolicyConfiguration'),
  ValidatingAdmissionWebhook: readWebhookAdmissionConfiguration,
};
/** Plugins whose own file could once stand in the place of the whole, by what such a file begins with. */
const legacyFields: Readonly<Record<string, PluginName>> = {
  imagePolicy: 'ImagePolicyWebhook',
  podNodeSelectorPluginConfig: 'PodNodeSelector',
};
const configurationKind: ConfigurationKind = {
  kind: 'AdmissionConfiguration',
  apiVersions: ['apiserver.config.k8s.io/v1', 'apiserver.k8s.io/v1alpha1'],
  typeName: 'apiserver.v1.AdmissionConfiguration',
  types: TypeSchemas.of({
    'apiserver.v1.AdmissionConfiguration': {
      apiVersion: 'string',
      kind: 'string',
      plugins: '[]apiserver.v1.AdmissionPluginConfiguration',
    },
    'apiserver.v1.AdmissionPluginConfiguration': {
      name: 'string',
      path: 'string',
      configuration: '*apimachinery.pkg.runtime.RawExtension',
    },
  }),
  isStrict: true,
};

/**
 * Reads the file of upstream's `--admission-control-config-file`, which is at `path`, and all files that it names. Plugins that do not run are left out, and so may
 * be wrong. `warn` is told of entries that say nothing to anybody. Throws `AdmissionConfigurationError` and `PluginConfigurationError`.
 */
export function readAdmissionConfiguration(
  path: string,
  readFile: FileReader,
  selection: AdmissionSelection = {},
  warn: (problem: string) => void = () => {},
): PluginConfigurations {
  const document = documentAt(path, readFile);
  const read: Record<string, unknown> = {};
  for (const { name = '', path: file = '', configuration } of entriesOf(document, path)) {
    if (!isConfigurable(name)) warn(`no admission plugin ${JSON.stringify(name)} takes a configuration`);
    else if (name in read) warn(`only the first configuration of admission plugin ${JSON.stringify(name)} counts`);
    else if (runs(name, selection) && (configuration !== undefined || file !== '')) {
      read[name] = pluginConfiguration(
        name,
        () => {
          if (configuration !== undefined) return { value: configuration, repeatedKeys: [] };
          return readYaml(readFile(isAbsolute(file) ? file : join(dirname(path), file)));
        },
        readFile,
      );
    }
  }
  return read as PluginConfigurations;
}

function documentAt(path: string, readFile: FileReader): YamlDocument {
  try {
    return readYaml(readFile(path));
  } catch (cause) {
    const reason = `unable to read admission control configuration from ${JSON.stringify(path)} [${errorMessage(cause)}]`;
    throw new AdmissionConfigurationError(reason, { cause });
  }
}

function entriesOf(document: YamlDocument, path: string): readonly PluginEntry[] {
  try {
    return decodeConfiguration<{ plugins: PluginEntry[] }>(document, configurationKind).plugins ?? [];
  } catch (cause) {
    if (!(cause instanceof ConfigurationFault)) throw cause;
    const legacy = cause instanceof WrongKindFault ? legacyPlugins(document.value) : [];
    if (legacy.length > 0) return legacy.map((name) => ({ name, configuration: document.value }));
    throw new AdmissionConfigurationError(`${path}: ${cause.message}`, { cause });
  }
}

function legacyPlugins(value: unknown): PluginName[] {
  const names = isRecord(value) ? Object.keys(value) : [];
  return Object.entries(legacyFields).flatMap(([field, plugin]) => (names.includes(field) ? [plugin] : []));
}

function pluginConfiguration(name: PluginName, document: () => YamlDocument, readFile: FileReader): unknown {
  try {
    return readers[name](document(), readFile);
  } catch (cause) {
    throw new PluginConfigurationError(name, errorMessage(cause), { cause });
  }
}

function isConfigurable(name: string): name is PluginName {
  return Object.hasOwn(readers, name);
}
