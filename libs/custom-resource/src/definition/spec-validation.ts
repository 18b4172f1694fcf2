import {
  type CustomResourceDefinitionSpec,
  type CustomResourceDefinitionVersion,
  deepEqual,
  dns1035LabelErrors,
  dnsSubdomainErrors,
  type FieldError,
  invalidValue,
  notSupported,
  ratcheting,
  required,
} from '@orrery/api';
import type { CelEnvironment } from '@orrery/cel';
import { internalVersions } from '../schema/internal-form.ts';
import { nodesOf } from '../schema/schema-node.ts';
import { ValidationBudget } from '../validation/validation-budget.ts';
import { validateCompiledSize } from './compiled-size.ts';
import { validateConversion } from './conversion-validation.ts';
import { validateWantedNames } from './names-validation.ts';
import {
  validateColumn,
  validateDeprecation,
  validateScale,
  validateSelectableFields,
  validateVersionSchema,
} from './version-validation.ts';

/** A definition's spec, with the findings where upstream reports them. */
export function validateSpec(
  spec: CustomResourceDefinitionSpec,
  path: string,
  environment: CelEnvironment,
): FieldError[] {
  const excess = validateCompiledSize(spec.versions ?? [], `${path}.versions`);
  if (excess.length > 0) return excess;
  const versions = spec.versions ?? [];
  const parts = new SharedParts(spec, environment);
  const versionsPath = `${path}.versions`;
  const names = versions.map(({ name }) => name);
  return ratcheting([
    ...validateGroup(spec.group, `${path}.group`),
    ...validateScope(spec.scope, `${path}.scope`),
    ...versions.flatMap(({ schema }, i) =>
      schema?.openAPIV3Schema ? [] : [required(`${versionsPath}[${i}].schema.openAPIV3Schema`)],
    ),
    ...validatePruned(spec, path),
    ...parts.validatePerVersion(versionsPath),
    ...(new Set(names).size < names.length
      ? [invalidValue(versionsPath, parts.shownVersions(), 'must contain unique version names')]
      : []),
    ...(versions.filter(({ storage }) => storage).length === 1
      ? []
      : [invalidValue(versionsPath, parts.shownVersions(), 'must have exactly one version marked as storage version')]),
    ...(names[0] ? validateVersionName(names[0], `${path}.version`) : []),
    ...validateWantedNames(spec.names ?? {}, `${path}.names`),
    ...parts.validateShared(path),
    ...validateConversion(spec.conversion, `${path}.conversion`),
  ]);
}

function validateGroup(group: string | undefined, path: string): FieldError[] {
  if (!group) return [required(path)];
  const texts = dnsSubdomainErrors(group);
  if (texts.length > 0) return [invalidValue(path, group, texts.join(','))];
  return group.includes('.') ? [] : [invalidValue(path, group, 'should be a domain with at least one dot')];
}

function validateScope(scope: string | undefined, path: string): FieldError[] {
  if (!scope) return [required(path)];
  const scopes = ['Cluster', 'Namespaced'];
  return scopes.includes(scope) ? [] : [notSupported(path, scope, scopes)];
}

function validateVersion(version: CustomResourceDefinitionVersion, path: string): FieldError[] {
  return [...validateVersionName(version.name ?? '', `${path}.name`), ...validateDeprecation(version, path)];
}

function validateVersionName(name: string, path: string): FieldError[] {
  const texts = dns1035LabelErrors(name);
  return texts.length > 0 ? [invalidValue(path, name, texts.join(','))] : [];
}

/** What needs pruning. */
function validatePruned(
  { preserveUnknownFields, versions, conversion }: CustomResourceDefinitionSpec,
  path: string,
): FieldError[] {
  if (!preserveUnknownFields) return [];
  const hasDefaults = nodesOf(versions?.map(({ schema }) => schema?.openAPIV3Schema)).some(
    (node) => node.default !== undefined,
  );
  const { strategy = 'None' } = conversion ?? {};
  return [
    ...(hasDefaults
      ? [invalidValue(`${path}.preserveUnknownFields`, true, 'must be false in order to use defaults in the schema')]
      : []),
    ...(strategy === 'None'
      ? []
      : [invalidValue(`${path}.conversion.strategy`, strategy, 'must be None if spec.preserveUnknownFields is true')]),
  ];
}

const partNames = ['schema', 'subresources', 'additionalPrinterColumns', 'selectableFields'] as const;

type PartName = (typeof partNames)[number];

/**
 * What all versions have in common upstream takes for a part of the whole definition, and reports there: findings about the schema of a
 * definition with one version are under `spec.validation`.
 */
class SharedParts {
  private readonly budget = new ValidationBudget();
  private readonly shared = new Map<PartName, boolean>();

  constructor(
    private readonly spec: CustomResourceDefinitionSpec,
    private readonly environment: CelEnvironment,
  ) {}

  validatePerVersion(path: string): FieldError[] {
    return (this.spec.versions ?? []).flatMap((version, i) => [
      ...validateVersion(version, `${path}[${i}]`),
      ...(this.isShared('schema')
        ? []
        : validateSchemaOf(version, `${path}[${i}].schema`, this.budget, this.environment)),
      ...(this.isShared('subresources') ? [] : validateScaleOf(version, `${path}[${i}].subresources`)),
      ...(this.isShared('additionalPrinterColumns')
        ? []
        : validateColumnsOf(version, `${path}[${i}].additionalPrinterColumns`)),
      ...(this.isShared('selectableFields')
        ? []
        : validateFieldsOf(
            this.isShared('schema') ? { ...version, schema: undefined } : version,
            `${path}[${i}].selectableFields`,
          )),
    ]);
  }

  validateShared(path: string): FieldError[] {
    const [first] = this.spec.versions ?? [];
    if (!first) return [];
    return [
      ...(this.isShared('schema')
        ? validateSchemaOf(this.withAnyStatus(first), `${path}.validation`, this.budget, this.environment)
        : []),
      ...(this.isShared('subresources') ? validateScaleOf(first, `${path}.subresources`) : []),
      ...(this.isShared('additionalPrinterColumns')
        ? validateColumnsOf(first, `${path}.additionalPrinterColumns`)
        : []),
      ...(this.isShared('selectableFields') ? this.validateSharedFields(first, `${path}.selectableFields`) : []),
    ];
  }

  /** The versions as errors show them: without their shared parts. */
  shownVersions(): unknown {
    const shared = Object.fromEntries(partNames.filter((part) => this.isShared(part)).map((part) => [part, undefined]));
    return this.spec.versions
      ? internalVersions(this.spec.versions.map((version) => ({ ...version, ...shared })))
      : null;
  }

  private validateSharedFields(first: CustomResourceDefinitionVersion, path: string): FieldError[] {
    if (!first.selectableFields?.length || this.isShared('schema')) return validateFieldsOf(first, path);
    return [invalidValue(path, '', 'may only be set when validations.schema is included')];
  }

  private isShared(part: PartName): boolean {
    const versions = this.spec.versions ?? [];
    return this.shared.getOrInsertComputed(part, () =>
      versions.every((other) => deepEqual(other[part], versions[0]?.[part])),
    );
  }

  private withAnyStatus(first: CustomResourceDefinitionVersion): CustomResourceDefinitionVersion {
    const withStatus = this.spec.versions.find(hasStatus);
    return withStatus ? { ...first, subresources: { ...first.subresources, status: {} } } : first;
  }
}

function hasStatus({ subresources }: CustomResourceDefinitionVersion): boolean {
  return subresources?.status !== undefined;
}

function validateSchemaOf(
  version: CustomResourceDefinitionVersion,
  path: string,
  budget: ValidationBudget,
  environment: CelEnvironment,
): FieldError[] {
  const schema = version.schema?.openAPIV3Schema;
  return schema ? validateVersionSchema(schema, hasStatus(version), path, budget, environment) : [];
}

function validateScaleOf({ subresources }: CustomResourceDefinitionVersion, path: string): FieldError[] {
  return validateScale(subresources?.scale, path);
}

function validateColumnsOf(
  { additionalPrinterColumns = [] }: CustomResourceDefinitionVersion,
  path: string,
): FieldError[] {
  return additionalPrinterColumns.flatMap((column, i) => validateColumn(column, `${path}[${i}]`));
}

function validateFieldsOf(
  { selectableFields = [], schema }: CustomResourceDefinitionVersion,
  path: string,
): FieldError[] {
  if (selectableFields.length === 0) return [];
  return validateSelectableFields(selectableFields, schema?.openAPIV3Schema, path);
}
