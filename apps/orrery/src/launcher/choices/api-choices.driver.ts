import { resolve } from 'node:path';
import {
  machineFiles,
  readAbacPolicy,
  readAdmissionConfiguration,
  readAuditPolicy,
  readAuthenticationConfiguration,
  readAuthorizationConfiguration,
} from '@orrery/apiserver';
import type { ApiChoices } from '@orrery/cluster';
import type { Logger } from '@orrery/runtime';
import { servedTable } from '../../cluster-options/runtime-config.ts';
import type { UpOptions } from '../../command-line/command-line.ts';
import { bytesOf, exactTextOf, textOf } from '../../user-files/user-files.driver.ts';

/** What a person chose for the API server, with the contents of the files that he named. Throws `UsageError`, and the errors of the files' readers. */
export function apiChoices(options: UpOptions, logger: Logger): ApiChoices {
  const { runtimeConfig, auditPolicy, apiFiles = {} } = options;
  // Rejected before storage starts, which would fix the directory's version.
  if (runtimeConfig) servedTable(options);
  const warn = (problem: string) => logger.warn('doubtful audit policy', { file: auditPolicy, problem });
  const encryption = apiFiles['encryption-provider-config'];
  return {
    ...(runtimeConfig && { runtimeConfig }),
    ...admissionChoice(options, logger),
    ...authenticationChoice(options),
    ...authorizationChoice(options),
    ...(encryption && { encryption: { path: resolve(encryption), reload: true } }),
    ...(auditPolicy && { audit: { policy: readAuditPolicy(bytesOf(auditPolicy), warn), path: 'audit.log' } }),
  };
}

function admissionChoice({ admission, apiFiles = {} }: UpOptions, logger: Logger): Pick<ApiChoices, 'admission'> {
  const file = apiFiles['admission-control-config-file'];
  if (file === undefined) return admission === undefined ? {} : { admission };
  const warn = (problem: string) => logger.warn('doubtful admission configuration', { file, problem });
  return { admission: { ...admission, configuration: readAdmissionConfiguration(file, bytesOf, admission, warn) } };
}

function authenticationChoice({ apiFiles = {}, nodeIps }: UpOptions): Pick<ApiChoices, 'authentication'> {
  const configuration = apiFiles['authentication-config'];
  const tokens = apiFiles['token-auth-file'];
  if (configuration === undefined && tokens === undefined && nodeIps === undefined) return {};
  return {
    authentication: {
      ...(nodeIps && { bootstrapTokens: true }),
      ...(configuration && { configuration: readAuthenticationConfiguration(bytesOf(configuration)) }),
      ...(tokens && { tokenFile: { path: tokens, content: exactTextOf(tokens) } }),
    },
  };
}

function authorizationChoice({ apiFiles = {} }: UpOptions): Pick<ApiChoices, 'authorization'> {
  const rules = apiFiles['authorization-policy-file'];
  const configuration = apiFiles['authorization-config'];
  if (rules === undefined && configuration === undefined) return {};
  // The API server reads it again, and whenever it changes; what is wrong with it now is better said here.
  if (configuration) readAuthorizationConfiguration(bytesOf(configuration), machineFiles);
  return {
    authorization: {
      ...(rules && { abac: readAbacPolicy(textOf(rules)) }),
      ...(configuration && { configurationFile: resolve(configuration) }),
    },
  };
}
