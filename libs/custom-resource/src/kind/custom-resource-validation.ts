import {
  type ApiObject,
  dnsSubdomainErrors,
  type FieldError,
  inRelease,
  invalidValue,
  pathSegmentErrors,
  type ResourceInfo,
  releaseOf,
  type ScalePaths,
  type Sliced,
  type SlicedValidation,
  validateMeta,
  validateMetaUpdate,
  withoutRatcheted,
} from '@orrery/api';
import { validateEmbedded } from '../metadata/embedded-metadata.ts';
import type { SchemaRules } from '../rules/schema-rules.ts';
import { propertyOf, type Schema } from '../schema/schema-node.ts';
import { validateListUniqueness } from '../validation/list-uniqueness.ts';
import type { OldValue } from '../validation/unchanged-values.ts';
import { validateValueSliced } from '../validation/validate-value.ts';
import { errorsUnder } from '../validation/value-errors.ts';
import { validateScaleSpec, validateScaleStatus } from './scale-validation.ts';

/** What the objects of one version of a CRD are validated against. */
export interface ValidationSource {
  readonly info: Pick<ResourceInfo, 'group' | 'version' | 'kind' | 'namespaced' | 'release'>;
  readonly schema: Schema;
  readonly rules: () => SchemaRules | undefined;
  readonly scale: ScalePaths | undefined;
}

/** Validates custom resources: metadata, schema, list types, and then the CEL rules. */
export class CustomResourceValidation implements SlicedValidation {
  constructor(private readonly source: ValidationSource) {}

  *validate(object: ApiObject): Sliced<FieldError[]> {
    const { info, schema, scale } = this.source;
    const typeErrors = validateTypeMeta(object, info);
    if (typeErrors.length > 0) return typeErrors;
    const findings = [
      ...this.inRelease(() => validateMeta(object.metadata, info.namespaced, dnsSubdomainErrors)),
      ...(yield* validateValueSliced(object, schema, '', undefined, info.release)),
      ...validateScaleSpec(object, scale),
      ...validateScaleStatus(object, scale),
      ...this.inRelease(() => validateEmbedded(object, schema)),
      ...validateListUniqueness(object, schema),
    ];
    return [...findings, ...(yield* ruleFindings(this.source, findings, object, undefined))];
  }

  *validateUpdate(object: ApiObject, old: ApiObject, warn?: (text: string) => void): Sliced<FieldError[]> {
    const { info, schema, scale } = this.source;
    const typeErrors = validateTypeMeta(object, info);
    if (typeErrors.length > 0) return typeErrors;
    const findings = [
      ...this.newErrors(object, old, ({ metadata }) => validateMeta(metadata, info.namespaced, pathSegmentErrors)),
      ...this.newErrors(object, old, ({ metadata }) => validateMetaUpdate(metadata, old.metadata)),
      ...(yield* validateValueSliced(object, schema, '', { value: old, schema }, info.release)),
      ...validateScaleSpec(object, scale),
      ...validateScaleStatus(object, scale),
      ...this.newErrors(object, old, (one) => validateEmbedded(one, schema)),
      ...newListErrors(object, old, schema),
    ];
    return [...findings, ...(yield* ruleFindings(this.source, findings, object, old, warn))];
  }

  *validateStatusUpdate(object: ApiObject, old: ApiObject, warn?: (text: string) => void): Sliced<FieldError[]> {
    const { info, schema, scale } = this.source;
    const typeErrors = validateTypeMeta(object, info);
    if (typeErrors.length > 0) return typeErrors;
    const findings = [
      ...this.newErrors(object, old, ({ metadata }) => validateMetaUpdate(metadata, old.metadata)),
      ...(yield* validateStatus(object, old, this.source)),
      ...validateScaleStatus(object, scale),
      ...newListErrors(object, old, schema),
    ];
    return [...findings, ...(yield* ruleFindings(this.source, findings, object, old, warn))];
  }

  private newErrors(object: ApiObject, old: ApiObject, validate: (one: ApiObject) => FieldError[]): FieldError[] {
    return this.inRelease(() => withoutRatcheted(validate(object), () => validate(old)));
  }

  private inRelease(validate: () => FieldError[]): FieldError[] {
    return inRelease(releaseOf(this.source.info), validate);
  }
}

function validateTypeMeta(object: ApiObject, info: ValidationSource['info']): FieldError[] {
  const { kind, apiVersion } = object;
  const wanted = `${info.group}/${info.version}`;
  return [
    ...(kind === info.kind ? [] : [invalidValue('kind', kind, `must be ${info.kind}`)]),
    ...(apiVersion === wanted ? [] : [invalidValue('apiVersion', apiVersion, `must be ${wanted}`)]),
  ];
}

function* validateStatus(object: ApiObject, old: ApiObject, { schema, info }: ValidationSource): Sliced<FieldError[]> {
  const { status } = object as { status?: unknown };
  const statusSchema = propertyOf(schema, 'status');
  if (status === undefined || !statusSchema) return [];
  const before: OldValue = { value: 'status' in old ? old.status : null, schema: statusSchema };
  return errorsUnder('status', yield* validateValueSliced(status, statusSchema, '', before, info.release));
}

/** Objects that broke the rules of their lists before may go on doing so. */
function newListErrors(object: ApiObject, old: ApiObject, schema: Schema): FieldError[] {
  const errors = validateListUniqueness(object, schema);
  return errors.length > 0 && validateListUniqueness(old, schema).length > 0 ? [] : errors;
}

const blocking: ReadonlySet<FieldError['type']> = new Set([
  'notSupported',
  'required',
  'tooLong',
  'tooMany',
  'typeInvalid',
]);

/** Rules are not asked about an object whose shape they could not rely on. */
function* ruleFindings(
  source: ValidationSource,
  findings: readonly FieldError[],
  object: ApiObject,
  old: ApiObject | undefined,
  warn?: (text: string) => void,
): Sliced<FieldError[]> {
  const rules = source.rules();
  if (!rules) return [];
  if (!findings.some(({ type }) => blocking.has(type))) return yield* rules.validate(object, old, warn);
  const detail =
    'some validation rules were not checked because the object was invalid; correct the existing errors to complete validation';
  return [invalidValue('<nil>', releaseOf(source.info).has('errorsQuoteNull') ? 'null' : null, detail)];
}
