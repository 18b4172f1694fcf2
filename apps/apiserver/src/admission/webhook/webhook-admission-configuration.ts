import { isAbsolute } from 'node:path';
import { fieldErrorsText, invalidValue, TypeSchemas } from '@orrery/api';
import type { YamlDocument } from '@orrery/api/yaml';
import { ConfigurationFault, type ConfigurationKind, decodeConfiguration } from '../../config/decode-configuration.ts';
import type { FileReader } from '../configuration/admission-files.ts';
import {
  type StaticManifestsConfiguration,
  staticManifestsOf,
} from '../configuration/static-manifests-configuration.ts';
import { readKubeconfigUsers, type WebhookKubeconfig } from './webhook-kubeconfig.ts';

export interface WebhookAdmissionConfiguration extends StaticManifestsConfiguration {
  /** Who the API server is to which webhooks. */
  readonly kubeconfig?: WebhookKubeconfig;
}

interface ConfigurationFile {
  readonly kubeConfigFile: string;
  readonly staticManifestsDir: string;
}

const configurationKind: ConfigurationKind = {
  kind: 'WebhookAdmissionConfiguration',
  apiVersions: ['apiserver.config.k8s.io/v1'],
  typeName: 'webhookadmission.v1.WebhookAdmission',
  types: TypeSchemas.of({
    'webhookadmission.v1.WebhookAdmission': {
      apiVersion: 'string',
      kind: 'string',
      kubeConfigFile: 'string',
      staticManifestsDir: 'string',
    },
  }),
  isStrict: true,
};

/** Throws `ConfigurationFault`. */
export function readWebhookAdmissionConfiguration(
  document: YamlDocument,
  readFile: FileReader,
): WebhookAdmissionConfiguration {
  const file = decodeConfiguration<ConfigurationFile>(document, configurationKind);
  const { kubeConfigFile = '' } = file;
  if (kubeConfigFile !== '' && !isAbsolute(kubeConfigFile)) {
    const finding = invalidValue('kubeConfigFile', kubeConfigFile, 'must be an absolute file path');
    throw new ConfigurationFault(fieldErrorsText([finding]));
  }
  return {
    ...staticManifestsOf(file),
    ...(kubeConfigFile !== '' && { kubeconfig: readKubeconfigUsers(kubeConfigFile, readFile) }),
  };
}
