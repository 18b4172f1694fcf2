import { resolve } from 'node:path';
import {
  machineFiles,
  readAbacPolicy,
  readAdmissionConfiguration,
  readAuditPolicy,
  readAuthenticationConfiguration,
  readAuthorizationConfiguration,
} from '@orrery/apiserver';
import { decodeText, type Logger } from '@orrery/runtime';
import type { ApiChoices } from '../cluster-plan/cluster-plan.ts';
import type { ClusterSpec } from '../spec/cluster-spec.ts';
import { contentOf, nameOf } from '../spec-files/file-contents.driver.ts';
import { bytesOf, exactTextOf } from '../spec-files/user-files.driver.ts';
import { servedTable } from './runtime-config.ts';

/** The API server's part of a specification, with its files read. Throws `UsageError`, and the errors of the files' readers. */
export function apiChoices(spec: ClusterSpec, logger?: Pick<Logger, 'warn'>): ApiChoices {
  const { runtimeConfig, auditPolicy } = spec;
  // Rejected before storage starts, which would fix the directory's version.
  if (runtimeConfig) servedTable(spec);
  const warn = (problem: string) =>
    logger?.warn('doubtful audit policy', { file: nameOf('auditPolicy', auditPolicy), problem });
  return {
    ...(runtimeConfig && { runtimeConfig }),
    ...admissionChoice(spec, logger),
    ...authenticationChoice(spec),
    ...authorizationChoice(spec),
    ...encryptionChoice(spec),
    ...(auditPolicy && {
      audit: { policy: readAuditPolicy(contentOf('auditPolicy', auditPolicy), warn), path: 'audit.log' },
    }),
  };
}

function admissionChoice(spec: ClusterSpec, logger?: Pick<Logger, 'warn'>): Pick<ApiChoices, 'admission'> {
  const { enableAdmissionPlugins: enable = [], disableAdmissionPlugins: disable = [] } = spec;
  const admission = enable.length + disable.length > 0 ? { enable, disable } : undefined;
  const { admissionControlConfigFile: source } = spec;
  if (source === undefined) return admission === undefined ? {} : { admission };
  const file = nameOf('admissionControlConfigFile', source);
  const read = (path: string) => (path === file ? contentOf('admissionControlConfigFile', source) : bytesOf(path));
  const warn = (problem: string) => logger?.warn('doubtful admission configuration', { file, problem });
  return { admission: { ...admission, configuration: readAdmissionConfiguration(file, read, admission, warn) } };
}

function authenticationChoice(spec: ClusterSpec): Pick<ApiChoices, 'authentication'> {
  const { authenticationConfig: configuration, tokenAuthFile: tokens, nodeIps } = spec;
  if (configuration === undefined && tokens === undefined && nodeIps === undefined) return {};
  return {
    authentication: {
      ...(nodeIps && { bootstrapTokens: true }),
      ...(configuration && {
        configuration: readAuthenticationConfiguration(contentOf('authenticationConfig', configuration)),
      }),
      ...(tokens && {
        tokenFile: {
          path: nameOf('tokenAuthFile', tokens),
          content: typeof tokens === 'string' ? exactTextOf(tokens) : tokens.text,
        },
      }),
    },
  };
}

function authorizationChoice(spec: ClusterSpec): Pick<ApiChoices, 'authorization'> {
  const { authorizationPolicyFile: rules, authorizationConfig: file } = spec;
  if (rules === undefined && file === undefined) return {};
  // The API server reads it again, and whenever it changes; what is wrong with it now is better said here.
  if (file) readAuthorizationConfiguration(contentOf('authorizationConfig', file), machineFiles);
  return {
    authorization: {
      ...(rules && { abac: readAbacPolicy(decodeText(contentOf('authorizationPolicyFile', rules))) }),
      ...(file && (typeof file === 'string' ? { configurationFile: resolve(file) } : { configuration: file })),
    },
  };
}

function encryptionChoice({ encryptionProviderConfig: file }: ClusterSpec): Pick<ApiChoices, 'encryption'> {
  if (!file) return {};
  if (typeof file === 'string') return { encryption: { path: resolve(file), reload: true } };
  return { encryption: { path: nameOf('encryptionProviderConfig', file), configuration: file } };
}
