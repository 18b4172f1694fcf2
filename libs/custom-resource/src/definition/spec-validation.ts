import {
  type CustomResourceDefinitionSpec,
  type CustomResourceDefinitionVersion,
  deepEqual,
  dnsSubdomainErrors,
  type FieldError,
  invalidValue,
  ratcheting,
  required,
} from '@orrery/api';
import type { CelEnvironment } from '@orrery/cel';
import { internalVersions } from '../schema/internal-form.ts';
import { nodesOf } from '../schema/schema-node.ts';
import { ValidationBudget } from '../validation/validation-budget.ts';
import { validateCompiledSize } from './compiled-size.ts';
import { validateChoice, validateConversion } from './conversion-validation.ts';
import { labelErrors, validateWantedNames } from './names-validation.ts';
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
    ...validateChoice(spec.scope, ['Cluster', 'Namespaced'], `${path}.scope`),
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
    ...labelErrors(names[0], `${path}.version`),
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

function validateVersion(version: CustomResourceDefinitionVersion, path: string): FieldError[] {
  return [...labelErrors(version.name ?? '', `${path}.name`, true), ...validateDeprecation(version, path)];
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
      ...partNames.flatMap((part) =>
        this.isShared(part) ? [] : this.validatePart(part, version, `${path}[${i}].${part}`),
      ),
    ]);
  }

  validateShared(path: string): FieldError[] {
    const [first] = this.spec.versions ?? [];
    if (!first) return [];
    return partNames.flatMap((part) => {
      if (!this.isShared(part)) return [];
      if (part === 'schema') return this.validatePart(part, this.withAnyStatus(first), `${path}.validation`);
      if (part === 'selectableFields') return this.validateSharedFields(first, `${path}.${part}`);
      return this.validatePart(part, first, `${path}.${part}`);
    });
  }

  /** The versions as errors show them: without their shared parts. */
  shownVersions(): unknown {
    const shared = Object.fromEntries(partNames.filter((part) => this.isShared(part)).map((part) => [part, undefined]));
    return this.spec.versions
      ? internalVersions(this.spec.versions.map((version) => ({ ...version, ...shared })))
      : null;
  }

  private validatePart(part: PartName, version: CustomResourceDefinitionVersion, path: string): FieldError[] {
    const schema = version.schema?.openAPIV3Schema;
    switch (part) {
      case 'schema':
        return schema ? validateVersionSchema(schema, hasStatus(version), path, this.budget, this.environment) : [];
      case 'subresources':
        return validateScale(version.subresources?.scale, path);
      case 'additionalPrinterColumns':
        return (version[part] ?? []).flatMap((column, i) => validateColumn(column, `${path}[${i}]`));
      case 'selectableFields':
        return validateFieldsOf(this.isShared('schema') ? { ...version, schema: undefined } : version, path);
      default:
        return part satisfies never;
    }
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

function validateFieldsOf(
  { selectableFields = [], schema }: CustomResourceDefinitionVersion,
  path: string,
): FieldError[] {
  if (selectableFields.length === 0) return [];
  return validateSelectableFields(selectableFields, schema?.openAPIV3Schema, path);
}
