import { type FieldError, invalidTexts, invalidValue, required, valueNotFound } from '../../errors/field-error.ts';
import { findingsOfEach } from '../../errors/findings.ts';
import type { EnvFromSource, EnvVar, EnvVarSource, PodSpec } from '../../generated/kinds.ts';
import { isEnabled } from '../../release/current-release.ts';
import { dnsLabelErrors, dnsSubdomainErrors } from '../../selectors/label-format.ts';
import { configKeyErrors } from '../config/config-key.ts';
import { validateRequiredFormat } from '../field-validation.ts';
import { containersOf } from './containers-of.ts';
import { validateFieldRef, validateResourceFieldRef } from './downward-api-validation.ts';
import { validateNoBacksteps } from './path-validation.ts';

const envNameText = "a valid environment variable name must consist only of printable ASCII characters other than '='";
const noSourceText =
  'must specify one of: `fieldRef`, `resourceFieldRef`, `configMapKeyRef`, `secretKeyRef` or `fileKeyRef`';
const noSourceTextWithoutFiles =
  'must specify one of: `fieldRef`, `resourceFieldRef`, `configMapKeyRef` or `secretKeyRef`';
const tooManySourcesText = 'may not have more than one field specified at a time';

const envFieldPaths = [
  'metadata.name',
  'metadata.namespace',
  'metadata.uid',
  'spec.nodeName',
  'spec.serviceAccountName',
  'status.hostIP',
  'status.hostIPs',
  'status.podIP',
  'status.podIPs',
];

export function validateEnv(vars: readonly EnvVar[], path: string): FieldError[] {
  return findingsOfEach(vars, (variable, i) => {
    const at = `${path}[${i}]`;
    return [
      ...validateEnvName(variable.name, `${at}.name`),
      ...(variable.valueFrom ? validateSource(variable, variable.valueFrom, `${at}.valueFrom`) : []),
    ];
  });
}

export function validateEnvFrom(sources: readonly EnvFromSource[], path: string): FieldError[] {
  return findingsOfEach(sources, ({ prefix, configMapRef, secretRef }, i) => {
    const at = `${path}[${i}]`;
    const findings: FieldError[] = prefix ? validateEnvName(prefix, `${at}.prefix`) : [];
    if (configMapRef) findings.push(...validateObjectName(configMapRef.name, `${at}.configMapRef.name`));
    if (secretRef) findings.push(...validateObjectName(secretRef.name, `${at}.secretRef.name`));
    if (!configMapRef && !secretRef) {
      findings.push(invalidValue(path, '', 'must specify one of: `configMapRef` or `secretRef`'));
    } else if (configMapRef && secretRef) {
      findings.push(invalidValue(path, '', tooManySourcesText));
    }
    return findings;
  });
}

function validateEnvName(name: string | undefined, field: string): FieldError[] {
  if (!name) return [required(field)];
  return /^[ -<>-~]+$/.test(name) ? [] : [invalidValue(field, name, envNameText)];
}

function validateSource(variable: EnvVar, source: EnvVarSource, path: string): FieldError[] {
  const chosen = Object.values(source).filter((value) => value !== undefined).length;
  const { fieldRef, resourceFieldRef, fileKeyRef } = source;
  const findings: FieldError[] = [];
  if (fieldRef) findings.push(...validateFieldRef(fieldRef, envFieldPaths, `${path}.fieldRef`));
  if (resourceFieldRef) findings.push(...validateResourceFieldRef(resourceFieldRef, `${path}.resourceFieldRef`));
  for (const kind of ['configMapKeyRef', 'secretKeyRef'] as const) {
    const ref = source[kind];
    if (!ref) continue;
    findings.push(...invalidTexts(`${path}.${kind}.name`, ref.name ?? '', dnsSubdomainErrors(ref.name ?? '')));
    findings.push(...validateRequiredFormat(ref.key, configKeyErrors, `${path}.${kind}.key`));
  }
  if (fileKeyRef) findings.push(...validateFileKeyRef(fileKeyRef, `${path}.fileKeyRef`));
  if (chosen === 0)
    findings.push(invalidValue(path, '', isEnabled('EnvFiles') ? noSourceText : noSourceTextWithoutFiles));
  else if (variable.value) findings.push(invalidValue(path, '', 'may not be specified when `value` is not empty'));
  else if (chosen > 1) findings.push(invalidValue(path, '', tooManySourcesText));
  return findings;
}

/** A variable from a file that another container leaves in a volume of the pod. */
function validateFileKeyRef(
  { volumeName, path: file, key }: NonNullable<EnvVarSource['fileKeyRef']>,
  path: string,
): FieldError[] {
  return [
    ...validateEnvName(key, `${path}.key`),
    ...validateRequiredFormat(volumeName, dnsLabelErrors, `${path}.volumeName`),
    ...(file ? validateNoBacksteps(file, `${path}.path`) : [required(`${path}.path`)]),
  ];
}

export function validateEnvFileVolumes(spec: PodSpec, path: string): FieldError[] {
  const volumes = new Map(spec.volumes?.map((volume) => [volume.name, volume]));
  return findingsOfEach(containersOf(spec, path), ({ container: { env = [] }, path: at }) =>
    findingsOfEach(env, ({ valueFrom }, i) => {
      const name = valueFrom?.fileKeyRef?.volumeName;
      if (name === undefined || volumes.get(name)?.emptyDir) return [];
      const field = `${at}.env[${i}].valueFrom.fileKeyRef.volumeName`;
      return [
        volumes.has(name)
          ? invalidValue(field, name, 'referenced volume must be of type emptyDir')
          : valueNotFound(field, name),
      ];
    }),
  );
}

/** Upstream checks these names as prefixes, which may end with a dash. */
function validateObjectName(name: string | undefined, field: string): FieldError[] {
  return validateRequiredFormat(name, (text) => dnsSubdomainErrors(text.replace(/.-$/s, 'a')), field);
}
