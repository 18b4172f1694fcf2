import type { FieldError } from '../errors/field-error.ts';
import { shownErrors } from '../errors/field-error.ts';
import { canonicalJson } from '../object/canonical-json.ts';
import { deepEqual } from '../object/deep-equal.ts';
import { inRelease } from '../release/current-release.ts';
import { dropDisabledFields } from '../release/disabled-fields.ts';
import { idleFieldWarnings } from '../release/idle-field-warnings.ts';
import { releaseOf } from '../release/kubernetes-release.ts';
import type { GroupVersion } from '../resource/group-version.ts';
import type { ResourceInfo } from '../resource/resource-table.ts';
import type { ApiObject } from '../resource/resource-type.ts';
import { type FieldType, TypeSchemas } from '../schema/type-schemas.ts';
import { zeroValue } from '../schema/zero-value.ts';
import { dnsSubdomainErrors } from '../selectors/label-format.ts';
import type { KindRules } from './kind-rules.ts';
import { validateCreatedMeta, validateUpdatedMeta } from './object-meta/built-in-meta-validation.ts';
import { prepareMetaForCreate, prepareMetaForUpdate } from './object-meta/object-meta-preparation.ts';
import { dropDisabledPodFields } from './pod/disabled-pod-fields.ts';
import { withoutRatcheted } from './ratcheting.ts';
import { repeatsIn } from './repeats.ts';
import { rulesInRelease } from './rules-in-release.ts';
import type { Strategy, StrategyContext } from './strategy.ts';

type SpecAndStatus = ApiObject & { spec?: unknown; status?: unknown };

/** Metadata, status and generation of every kind, with the kind's own rules put in. */
export class GenericStrategy implements Strategy {
  readonly allowsUnconditionalUpdate: boolean;
  readonly allowsCreateOnUpdate: boolean;
  readonly garbageCollection: Strategy['garbageCollection'];
  readonly defaultPropagationWarning: string | undefined;
  private readonly countsGenerations: boolean;
  private readonly hasStatus: boolean;
  private readonly protectsStatus: boolean;
  private readonly rules: KindRules;

  constructor(
    private readonly info: ResourceInfo,
    rules: KindRules,
  ) {
    this.rules = rulesInRelease(rules, releaseOf(info));
    this.allowsUnconditionalUpdate = rules.allowsUnconditionalUpdate ?? true;
    this.allowsCreateOnUpdate = rules.allowsCreateOnUpdate ?? false;
    this.garbageCollection = rules.garbageCollection;
    this.defaultPropagationWarning = rules.defaultPropagationWarning;
    const { countsGenerations: counts = false } = rules;
    this.countsGenerations = typeof counts === 'boolean' ? counts : releaseOf(info).has(counts);
    this.hasStatus = info.subresources.some(({ name }) => name === 'status');
    this.protectsStatus =
      this.hasStatus && (!rules.protectsStatusWith || releaseOf(info).has(rules.protectsStatusWith));
  }

  prepareForCreate(object: SpecAndStatus, context: StrategyContext): void {
    this.dropDisabledFields(object);
    prepareMetaForCreate(object, this.info, context);
    if (this.protectsStatus && !this.rules.keepsStatusOnCreate) setStatus(object, emptyStatus(this.info));
    if (this.countsGenerations) object.metadata.generation = 1;
    this.rules.prepareForCreate?.(object, context);
  }

  prepareForUpdate(object: SpecAndStatus, old: SpecAndStatus, context: StrategyContext): void {
    const changedAsSent = this.rules.countsDroppedFields && !deepEqual(object.spec, old.spec);
    this.dropDisabledFields(object, old);
    prepareMetaForUpdate(object, old);
    if (this.protectsStatus) setStatus(object, old.status ?? emptyStatus(this.info));
    this.rules.prepareForUpdate?.(object, old, context);
    if (changedAsSent || (this.countsGenerations && !deepEqual(desiredState(object), desiredState(old)))) {
      object.metadata.generation = (old.metadata.generation ?? 0) + 1;
    }
  }

  prepareForStatusUpdate(object: SpecAndStatus, old: SpecAndStatus, context: StrategyContext): void {
    this.dropDisabledFields(object, old);
    prepareMetaForUpdate(object, old);
    const fields = object as unknown as Record<string, unknown>;
    for (const name of Object.keys(fields)) {
      if (!keptByStatusUpdate.has(name) && !(name in old)) delete fields[name];
    }
    for (const [name, value] of Object.entries(old)) if (!keptByStatusUpdate.has(name)) fields[name] = value;
    if (this.hasStatus) setStatus(object, object.status ?? emptyStatus(this.info));
    this.rules.prepareForStatusUpdate?.(object, old, context);
  }

  prepareForSubresourceUpdate(
    subresource: string,
    object: SpecAndStatus,
    old: SpecAndStatus,
    context: StrategyContext,
  ): void {
    const rules = this.rules.subresources?.[subresource];
    if (!rules) return;
    this.dropDisabledFields(object, old);
    prepareMetaForUpdate(object, old);
    if (this.hasStatus && !rules.writesStatus) setStatus(object, old.status ?? emptyStatus(this.info));
    rules.prepare(object, old, context);
    if (rules.countsGenerations && !deepEqual(desiredState(object), desiredState(old))) {
      object.metadata.generation = (old.metadata.generation ?? 0) + 1;
    }
  }

  validate(object: ApiObject, requested?: GroupVersion): FieldError[] {
    return this.findings(object, undefined, requested);
  }

  validateUpdate(object: ApiObject, old: ApiObject, requested?: GroupVersion): FieldError[] {
    const findings = [
      ...this.findings(object, old, requested),
      ...(this.rules.validateUpdate?.(object, old, requested) ?? []),
    ];
    return withoutRepeats(findings);
  }

  validateStatusUpdate(object: ApiObject, old: ApiObject): FieldError[] {
    return withoutRepeats([
      ...inRelease(releaseOf(this.info), () => validateUpdatedMeta(this.info, object.metadata, old.metadata)),
      ...(this.rules.validateStatusUpdate?.(object, old) ?? []),
    ]);
  }

  validateSubresourceUpdate(subresource: string, object: ApiObject, old: ApiObject): FieldError[] {
    return withoutRepeats([
      ...this.findings(object, old),
      ...(this.rules.subresources?.[subresource]?.validate(object, old) ?? []),
    ]);
  }

  warnings(object: ApiObject, old: ApiObject | undefined): string[] {
    return [
      ...(this.rules.warnings?.(object, old) ?? []),
      ...idleFieldWarnings(this.info, { ...object, status: undefined }),
    ];
  }

  statusWarnings(object: SpecAndStatus): string[] {
    return [...(this.rules.statusWarnings?.(object) ?? []), ...idleFieldWarnings(this.info, { status: object.status })];
  }

  prepareForDelete(object: ApiObject, context: StrategyContext): void {
    this.rules.prepareForDelete?.(object, context);
  }

  gracePeriodSeconds(object: ApiObject, options: { readonly gracePeriodSeconds?: number }): number {
    return this.rules.gracePeriodSeconds?.(object, options.gracePeriodSeconds) ?? 0;
  }

  private dropDisabledFields(object: ApiObject, old?: ApiObject): void {
    this.rules.dropDisabled?.(object, old);
    dropDisabledPodFields(this.info, object, old);
    dropDisabledFields(releaseOf(this.info), this.info.typeName, object, old);
  }

  private findings(object: ApiObject, old: ApiObject | undefined, requested?: GroupVersion): FieldError[] {
    const validate = (one: ApiObject | undefined) => (one && this.rules.validate?.(one, old, requested)) ?? [];
    return [
      ...this.validateOwnMeta(object, old, requested),
      ...this.validateRequired(object),
      ...withoutRatcheted(validate(object), () => validate(old)),
    ];
  }

  private validateOwnMeta({ metadata }: ApiObject, old: ApiObject | undefined, requested?: GroupVersion): FieldError[] {
    const nameErrors = (name: string) => this.rules.nameErrors?.(name) ?? dnsSubdomainErrors(name);
    const info =
      requested && requested.group !== this.info.group ? { ...this.info, group: requested.group } : this.info;
    return inRelease(releaseOf(info), () =>
      old
        ? validateUpdatedMeta(info, metadata, old.metadata, nameErrors)
        : validateCreatedMeta(info, metadata, nameErrors),
    );
  }

  /** Kinds without rules of their own still get their top-level required fields checked. */
  private validateRequired(object: ApiObject): FieldError[] {
    if (this.rules.validate || this.info.typeName === '') return [];
    return missingFields(this.info.typeName, object);
  }
}

/**
 * The status of an object about which nobody has said anything yet: what upstream always writes is there.
 * There is none where the kind holds its status by a pointer.
 */
function emptyStatus(info: ResourceInfo): unknown {
  const { types } = releaseOf(info);
  const field = info.typeName === '' ? undefined : types.get(info.typeName).fields.get('status');
  if (field === undefined) return {};
  return field.alwaysPresent ? zeroValue(field.type, types) : undefined;
}

function setStatus(object: SpecAndStatus, status: unknown): void {
  if (status === undefined) delete object.status;
  else object.status = status;
}

/** What generations count: the spec, or in kinds without one all fields of their own. */
function desiredState({
  kind: _kind,
  apiVersion: _version,
  metadata: _metadata,
  status: _status,
  ...rest
}: SpecAndStatus) {
  return rest;
}

/** Checked or filled in before validation. */
const setElsewhere: ReadonlySet<string> = new Set(['metadata', 'kind', 'apiVersion', 'status']);

const keptByStatusUpdate: ReadonlySet<string> = new Set(['metadata', 'status', 'kind', 'apiVersion']);

function withoutRepeats(findings: readonly FieldError[]): FieldError[] {
  const repeats = repeatsIn(shownErrors(findings), canonicalJson);
  return findings.filter((_, index) => !repeats.has(index));
}

/** Required fields of the kind and of its spec that are absent or, for texts, empty. */
function missingFields(typeName: string, object: ApiObject): FieldError[] {
  const schemas = TypeSchemas.builtIn();
  const findings: FieldError[] = [];
  const visit = (name: string, value: Readonly<Record<string, unknown>>, path: string) => {
    for (const field of schemas.get(name).fields.values()) {
      const fieldPath = path === '' ? field.name : `${path}.${field.name}`;
      const fieldValue = value[field.name];
      if (path === '' && setElsewhere.has(field.name)) continue;
      if (field.required && isMissing(field.type, fieldValue)) {
        findings.push({ type: 'required', field: fieldPath, detail: '' });
      }
      const isSpec = path === '' && field.name === 'spec' && field.type.kind === 'object';
      if (isSpec && typeof fieldValue === 'object' && fieldValue !== null && field.type.kind === 'object') {
        visit(field.type.typeName, fieldValue as Readonly<Record<string, unknown>>, fieldPath);
      }
    }
  };
  visit(typeName, object as unknown as Readonly<Record<string, unknown>>, '');
  return findings;
}

/** An absent list, map, number or boolean is Go's zero value, which may be meant. */
function isMissing(type: FieldType, value: unknown): boolean {
  switch (type.kind) {
    case 'object':
    case 'time':
      return value === undefined;
    case 'scalar':
      return (type.scalar === 'string' || type.scalar === 'bytes') && (value === undefined || value === '');
    default:
      return false;
  }
}
