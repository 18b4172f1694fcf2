import { isAbsolute } from 'node:path';
import {
  dnsSubdomainErrors,
  duplicateValue,
  type FieldError,
  invalidValue,
  notSupported,
  required,
  tooMany,
} from '@orrery/api';
import { errorMessage, formatDuration, type Milliseconds } from '@orrery/runtime';
import type { NamedFiles } from '../../config/read-file.driver.ts';
import { conditionProblem } from '../webhook/review-conditions.ts';
import {
  type AuthorizerConfiguration,
  authorizerTypes,
  type WebhookConfiguration,
} from './authorization-configuration.ts';

const timeoutMax: Milliseconds = 30_000;
const matchConditionsMax = 64;

/** What is wrong with the authorizers of a configuration, by upstream's rules and under upstream's paths. */
export function validateAuthorizers(
  authorizers: readonly AuthorizerConfiguration<string>[],
  files: NamedFiles,
): FieldError[] {
  if (authorizers.length === 0) return [required('authorizers', 'at least one authorization mode must be defined')];
  const seen = { types: new Set<string>(), names: new Set<string>() };
  return authorizers.flatMap((authorizer, index) =>
    validateAuthorizer(`authorizers[${index}]`, authorizer, seen, files),
  );
}

interface Seen {
  readonly types: Set<string>;
  readonly names: Set<string>;
}

function validateAuthorizer(
  at: string,
  { type, name, webhook }: AuthorizerConfiguration<string>,
  { types, names }: Seen,
  files: NamedFiles,
): FieldError[] {
  if (type === '') return [required(`${at}.type`)];
  if (!authorizerTypes.some((known) => known === type)) return [notSupported(`${at}.type`, type, authorizerTypes)];
  if (types.has(type) && type !== 'Webhook') return [duplicateValue(`${at}.type`, type)];
  const findings = validateName(`${at}.name`, name, names);
  types.add(type);
  names.add(name);
  if (type !== 'Webhook') {
    const detail = 'may only be specified when type=Webhook';
    return webhook === undefined ? findings : [...findings, invalidValue(`${at}.webhook`, 'non-null', detail)];
  }
  if (webhook === undefined) return [...findings, required(`${at}.webhook`, 'required when type=Webhook')];
  return [...findings, ...validateWebhook(at, webhook, files)];
}

function validateName(at: string, name: string, seen: ReadonlySet<string>): FieldError[] {
  if (name === '') return [required(at)];
  if (seen.has(name)) return [duplicateValue(at, name)];
  const problems = dnsSubdomainErrors(name);
  return problems.length === 0 ? [] : [invalidValue(at, name, `authorizer name is invalid: ${problems.join(', ')}`)];
}

function validateWebhook(at: string, webhook: WebhookConfiguration, files: NamedFiles): FieldError[] {
  const { timeout, authorizedTTL, unauthorizedTTL, matchConditions, connectionInfo } = webhook;
  const conditionsVersion = webhook.matchConditionSubjectAccessReviewVersion;
  return [
    ...validateDuration(`${at}.timeout`, timeout, timeoutMax, 'must be > 0s and <= 30s'),
    ...validateDuration(`${at}.authorizedTTL`, authorizedTTL, Number.POSITIVE_INFINITY, 'must be > 0s'),
    ...validateDuration(`${at}.unauthorizedTTL`, unauthorizedTTL, Number.POSITIVE_INFINITY, 'must be > 0s'),
    ...validateChoice(`${at}.subjectAccessReviewVersion`, webhook.subjectAccessReviewVersion, ['v1', 'v1beta1']),
    ...(conditionsVersion === '' && matchConditions.length === 0
      ? []
      : validateChoice(
          `${at}.matchConditionSubjectAccessReviewVersion`,
          conditionsVersion,
          ['v1'],
          'required if match conditions are specified',
        )),
    ...validateChoice(`${at}.failurePolicy`, webhook.failurePolicy, ['NoOpinion', 'Deny']),
    ...validateConnection(`${at}.connectionInfo`, connectionInfo, files),
    ...validateConditions(`${at}.matchConditions`, matchConditions),
  ];
}

function validateDuration(at: string, value: Milliseconds, max: Milliseconds, detail: string): FieldError[] {
  if (value === 0) return [required(at)];
  return value > 0 && value <= max ? [] : [invalidValue(at, formatDuration(value), detail)];
}

function validateChoice(at: string, value: string, choices: readonly string[], whenMissing = ''): FieldError[] {
  if (value === '') return [required(at, whenMissing)];
  return choices.includes(value) ? [] : [notSupported(at, value, choices)];
}

function validateConnection(
  at: string,
  { type, kubeConfigFile }: WebhookConfiguration['connectionInfo'],
  files: NamedFiles,
): FieldError[] {
  switch (type) {
    case '':
      return [required(`${at}.type`)];
    case 'KubeConfigFile':
      return validateKubeconfigFile(`${at}.kubeConfigFile`, kubeConfigFile, files);
    case 'InClusterConfig':
      // Upstream lets it pass, and then breaks down.
      return [invalidValue(`${at}.type`, type, 'the API server cannot ask itself, use KubeConfigFile')];
    default:
      return [notSupported(`${at}.type`, type, ['InClusterConfig', 'KubeConfigFile'])];
  }
}

function validateKubeconfigFile(at: string, path = '', files: NamedFiles): FieldError[] {
  if (path === '') return [required(at)];
  if (!isAbsolute(path)) return [invalidValue(at, path, 'must be an absolute path')];
  try {
    return files.isRegular(path) ? [] : [invalidValue(at, path, 'must be a regular file')];
  } catch (error) {
    return [invalidValue(at, path, `error loading file: ${errorMessage(error)}`)];
  }
}

function validateConditions(at: string, conditions: WebhookConfiguration['matchConditions']): FieldError[] {
  if (conditions.length > matchConditionsMax) return [tooMany(at, conditions.length, matchConditionsMax)];
  const seen = new Set<string>();
  return conditions.flatMap(({ expression }, index) => {
    const field = `${at}[${index}].expression`;
    if (expression.trim() === '') return [required(field)];
    if (seen.has(expression)) return [duplicateValue(field, expression)];
    seen.add(expression);
    const problem = conditionProblem(expression);
    return problem === '' ? [] : [invalidValue(field, expression, problem)];
  });
}
