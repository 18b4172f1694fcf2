import { fieldErrorsText, TypeSchemas } from '@orrery/api';
import { durationProblem, type Milliseconds, parseDuration } from '@orrery/runtime';
import {
  ConfigurationFault,
  type ConfigurationKind,
  decodeConfiguration,
  parseConfiguration,
} from '../../config/decode-configuration.ts';
import type { NamedFiles } from '../../config/read-file.driver.ts';
import {
  type AuthorizationConfiguration,
  AuthorizationConfigurationError,
  type AuthorizerConfiguration,
  type AuthorizerType,
  type WebhookConfiguration,
} from './authorization-configuration.ts';
import { validateAuthorizers } from './validate-authorizers.ts';

const configurationKind: ConfigurationKind = {
  kind: 'AuthorizationConfiguration',
  apiVersions: ['v1', 'v1beta1', 'v1alpha1'].map((version) => `apiserver.config.k8s.io/${version}`),
  typeName: 'AuthorizationConfiguration',
  types: TypeSchemas.of({
    AuthorizationConfiguration: { apiVersion: 'string', kind: 'string', authorizers: '[]AuthorizerConfiguration' },
    AuthorizerConfiguration: { type: 'string', name: 'string', webhook: '*WebhookConfiguration' },
    WebhookConfiguration: {
      authorizedTTL: '*string',
      cacheAuthorizedRequests: '*boolean',
      unauthorizedTTL: '*string',
      cacheUnauthorizedRequests: '*boolean',
      timeout: '*string',
      subjectAccessReviewVersion: 'string',
      matchConditionSubjectAccessReviewVersion: 'string',
      failurePolicy: 'string',
      connectionInfo: 'WebhookConnectionInfo',
      matchConditions: '[]WebhookMatchCondition',
    },
    WebhookConnectionInfo: { type: 'string', kubeConfigFile: '*string' },
    WebhookMatchCondition: { expression: 'string' },
  }),
  isStrict: true,
};

/** What the file says; zero values are left out. */
interface StoredConfiguration {
  readonly authorizers?: readonly (StoredAuthorizer | null)[];
}

interface StoredAuthorizer {
  readonly type?: string;
  readonly name?: string;
  readonly webhook?: StoredWebhook | null;
}

type DurationField = 'authorizedTTL' | 'unauthorizedTTL' | 'timeout';
type StoredWebhook = Partial<
  Omit<WebhookConfiguration, DurationField | 'connectionInfo' | 'matchConditions'> &
    Record<DurationField, string | null> & {
      readonly connectionInfo: Partial<WebhookConfiguration['connectionInfo']>;
      readonly matchConditions: readonly ({ readonly expression?: string } | null)[];
    }
>;

const authorizedDefault: Milliseconds = 300_000;
const unauthorizedDefault: Milliseconds = 30_000;

/**
 * Reads what upstream's `--authorization-config` names, YAML or JSON, as strictly as upstream. `required`: types that must be there, because they were
 * when the server started. Throws `AuthorizationConfigurationError`.
 */
export function readAuthorizationConfiguration(
  source: Uint8Array | string,
  files: NamedFiles,
  required: readonly AuthorizerType[] = [],
): AuthorizationConfiguration {
  const authorizers = decoded(source);
  const findings = validateAuthorizers(authorizers, files);
  if (findings.length > 0) throw new AuthorizationConfigurationError(fieldErrorsText(findings));
  const problems = [...nameProblems(authorizers), ...missingTypes(authorizers, required)];
  if (problems.length > 0) {
    throw new AuthorizationConfigurationError(problems.length === 1 ? problems[0] : `[${problems.join(', ')}]`);
  }
  return { authorizers: authorizers as readonly AuthorizerConfiguration[] };
}

function decoded(source: Uint8Array | string): AuthorizerConfiguration<string>[] {
  // Upstream takes an empty file for a configuration without authorizers.
  if (source.length === 0) return [];
  try {
    const { authorizers = [] } = decodeConfiguration<StoredConfiguration>(
      parseConfiguration(source),
      configurationKind,
    );
    return authorizers.map((authorizer) => completed(authorizer ?? {}));
  } catch (cause) {
    if (!(cause instanceof ConfigurationFault)) throw cause;
    const text = `failed to load AuthorizationConfiguration from file: ${cause.message}`;
    throw new AuthorizationConfigurationError(text, { cause });
  }
}

function completed({ type = '', name = '', webhook }: StoredAuthorizer): AuthorizerConfiguration<string> {
  return { type, name, ...(webhook && { webhook: completedWebhook(webhook) }) };
}

function completedWebhook(stored: StoredWebhook): WebhookConfiguration {
  const { type = '', kubeConfigFile } = stored.connectionInfo ?? {};
  return {
    authorizedTTL: durationOf(stored.authorizedTTL) || authorizedDefault,
    cacheAuthorizedRequests: stored.cacheAuthorizedRequests ?? true,
    unauthorizedTTL: durationOf(stored.unauthorizedTTL) || unauthorizedDefault,
    cacheUnauthorizedRequests: stored.cacheUnauthorizedRequests ?? true,
    timeout: durationOf(stored.timeout),
    subjectAccessReviewVersion: stored.subjectAccessReviewVersion ?? '',
    matchConditionSubjectAccessReviewVersion: stored.matchConditionSubjectAccessReviewVersion ?? '',
    failurePolicy: stored.failurePolicy ?? '',
    connectionInfo: { type, ...(typeof kubeConfigFile === 'string' && { kubeConfigFile }) },
    matchConditions: (stored.matchConditions ?? []).map((condition) => ({ expression: condition?.expression ?? '' })),
  };
}

function durationOf(text: string | null | undefined): Milliseconds {
  if (text === undefined || text === null) return 0;
  const duration = parseDuration(text);
  if (duration === undefined) throw new ConfigurationFault(durationProblem(text));
  return duration;
}

/** All but webhooks are called after their types. */
function nameProblems(authorizers: readonly AuthorizerConfiguration<string>[]): string[] {
  return authorizers.flatMap(({ type, name }) => {
    const expected = type.toLowerCase();
    if (type === 'Webhook' || name === expected) return [];
    return [`expected name ${expected} for authorizer ${type} instead of ${name}`];
  });
}

function missingTypes(
  authorizers: readonly AuthorizerConfiguration<string>[],
  required: readonly AuthorizerType[],
): string[] {
  const missing = required.filter((wanted) => !authorizers.some(({ type }) => type === wanted)).sort();
  return missing.length === 0 ? [] : [`missing required types: [${missing.join(' ')}]`];
}
