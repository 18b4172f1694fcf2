import { isAbsolute } from 'node:path';
import { fieldErrorsText, invalidValue, TypeSchemas } from '@orrery/api';
import type { YamlDocument } from '@orrery/api/yaml';
import { ConfigurationFault, decodeConfiguration } from '../../config/decode-configuration.ts';

export interface StaticManifestsConfiguration {
  /** A directory on the API server's host with the plugin's webhook configurations, or policies and bindings. Default: none. */
  readonly staticManifestsDir?: string;
}

const typeName = 'policyconfig.v1.AdmissionPolicyConfiguration';
const types = TypeSchemas.of({ [typeName]: { apiVersion: 'string', kind: 'string', staticManifestsDir: 'string' } });

/** Throws `ConfigurationFault`. */
export function readPolicyConfiguration(document: YamlDocument, kind: string): StaticManifestsConfiguration {
  const apiVersions = ['apiserver.config.k8s.io/v1'];
  return staticManifestsOf(decodeConfiguration(document, { kind, apiVersions, typeName, types, isStrict: true }));
}

/** Throws `ConfigurationFault`. */
export function staticManifestsOf({ staticManifestsDir }: StaticManifestsConfiguration): StaticManifestsConfiguration {
  if (!staticManifestsDir) return {};
  if (isAbsolute(staticManifestsDir)) return { staticManifestsDir };
  const finding = invalidValue('staticManifestsDir', staticManifestsDir, 'must be an absolute file path');
  throw new ConfigurationFault(fieldErrorsText([finding]));
}
