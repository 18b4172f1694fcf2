import {
  type ApiObject,
  deepEqual,
  type FieldError,
  prepareMetaForCreate,
  prepareMetaForUpdate,
  type ResourceInfo,
  runAtOnce,
  type Strategy,
  type StrategyContext,
} from '@orrery/api';
import { CustomResourceValidation, type ValidationSource } from './custom-resource-validation.ts';

type Fields = Record<string, unknown>;

/** What a strategy follows from: one version of a definition. */
export interface StrategySource extends ValidationSource {
  readonly hasStatus: boolean;
}

/** The life of custom resources: the schema says what is right, every change beside metadata counts as a generation. */
export class CustomResourceStrategy implements Strategy {
  readonly allowsUnconditionalUpdate = false;
  readonly allowsCreateOnUpdate = false;
  readonly sliced: CustomResourceValidation;

  constructor(private readonly source: StrategySource) {
    this.sliced = new CustomResourceValidation(source);
  }

  prepareForCreate(object: ApiObject, context: StrategyContext): void {
    prepareMetaForCreate(object, this.source.info as ResourceInfo, context);
    if (this.source.hasStatus) delete fieldsOf(object).status;
    object.metadata.generation = 1;
  }

  prepareForUpdate(object: ApiObject, old: ApiObject): void {
    prepareMetaForUpdate(object, old);
    if (this.source.hasStatus) keepField(object, old, 'status');
    if (!deepEqual(withoutMetadata(object), withoutMetadata(old))) {
      object.metadata.generation = (old.metadata.generation ?? 0) + 1;
    }
  }

  /** Everything but the status stays, metadata included. */
  prepareForStatusUpdate(object: ApiObject, old: ApiObject): void {
    const { status } = fieldsOf(object);
    const { managedFields, resourceVersion } = object.metadata;
    for (const name of Object.keys(object)) delete fieldsOf(object)[name];
    Object.assign(object, structuredClone(old));
    object.metadata.resourceVersion = resourceVersion;
    if (managedFields) object.metadata.managedFields = managedFields;
    else delete object.metadata.managedFields;
    if (status === undefined) delete fieldsOf(object).status;
    else fieldsOf(object).status = status;
  }

  validate(object: ApiObject): FieldError[] {
    return runAtOnce(this.sliced.validate(object));
  }

  validateUpdate(object: ApiObject, old: ApiObject): FieldError[] {
    return runAtOnce(this.sliced.validateUpdate(object, old));
  }

  validateStatusUpdate(object: ApiObject, old: ApiObject): FieldError[] {
    return runAtOnce(this.sliced.validateStatusUpdate(object, old));
  }

  warnings(object: ApiObject, old: ApiObject | undefined): string[] {
    const before = new Set(old?.metadata.finalizers);
    const added = (object.metadata.finalizers ?? []).filter((name) => !before.has(name));
    return added.sort().flatMap(finalizerWarning);
  }

  gracePeriodSeconds(): number {
    return 0;
  }
}

const standardFinalizers: ReadonlySet<string> = new Set(['kubernetes', 'orphan', 'foregroundDeletion']);

/** Other than built-in kinds they may have finalizers without a domain; the client is warned. */
function finalizerWarning(name: string): string[] {
  if (name.includes('/') || standardFinalizers.has(name)) return [];
  return [
    `metadata.finalizers: ${JSON.stringify(name)}: prefer a domain-qualified finalizer name${name.includes('.') ? ' including a path (/)' : ''} to avoid accidental conflicts with other finalizer writers`,
  ];
}

function withoutMetadata(object: ApiObject): Fields {
  const { metadata: _, ...rest } = object;
  return rest;
}

function keepField(object: ApiObject, old: ApiObject, name: string): void {
  if (name in old) fieldsOf(object)[name] = structuredClone(fieldsOf(old)[name]);
  else delete fieldsOf(object)[name];
}

function fieldsOf(object: ApiObject): Fields {
  return object as unknown as Fields;
}
