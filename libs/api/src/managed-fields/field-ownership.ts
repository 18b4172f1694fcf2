import { awaited, runTask, type Task } from '@orrery/runtime';
import type { Pause } from '../limits/sliced.ts';
import { deepEqual } from '../object/deep-equal.ts';
import type { ApiObject } from '../resource/resource-type.ts';
import { ApplyConflictsError, type TakenFields } from './apply-conflicts.ts';
import { type Comparison, compareFields, filterComparison } from './compare-fields.ts';
import { extractFields } from './extract-fields.ts';
import { FieldSet } from './field-set.ts';
import { ManagedFieldsError } from './managed-fields-error.ts';
import { type Manager, type ManagerIdentity, type Managers, managerKey } from './managers.ts';
import type { MergeSchema } from './merge-schema.ts';
import { mergeValues } from './merge-values.ts';
import { removeFields } from './remove-fields.ts';
import { reconcileWithSchema, withNamedFields } from './schema-sets.ts';

/** The versions that a resource is served in. */
export interface ObjectVersions {
  /** `undefined` for a version that is not served (any more). */
  schemaOf(apiVersion: string): MergeSchema | undefined;
  /** The object as `apiVersion` has it; never changes its argument. Only for versions that have a schema. */
  convert(object: ApiObject, apiVersion: string): ApiObject | Promise<ApiObject>;
}

/** What an apply comes to. */
export interface Applied {
  /** `undefined` where the live object stays as it is. */
  readonly object: ApiObject | undefined;
  readonly managers: Managers;
}

/**
 * Who owns which fields, through updates and applies: the rules of upstream's structured merge. All objects that come in are in the
 * same version, and without `managedFields`.
 */
export class FieldOwnership {
  constructor(
    private readonly versions: ObjectVersions,
    private readonly apiVersion: string,
    /** Drops the fields that the resource does not let this writer set. */
    private readonly settable: (set: FieldSet) => FieldSet,
    private readonly settableInOtherVersions: (set: FieldSet) => FieldSet,
    /** Why an object does not fit another version. A conversion prunes nothing, so a custom resource may not. */
    private readonly misfitIn: (apiVersion: string, object: ApiObject | undefined) => string | undefined,
  ) {}

  /** What an update changes, but for what it cannot change. */
  compare(live: ApiObject, object: ApiObject): Comparison {
    return filterComparison(compareFields(this.schema(), live, object), this.settable);
  }

  /** Managers after an update by a writer that owned nothing before: it owns what it changes, all others lose that. */
  *update(
    live: ApiObject,
    object: ApiObject,
    comparison: Comparison,
    managers: Managers,
    writer: ManagerIdentity,
  ): Task<Map<string, Manager>> {
    const reconciled = yield* awaited(this.reconciled(managers));
    const owners = yield* this.dispossess(live, object, comparison, reconciled, { except: undefined, force: true });
    const fields = this.settable(comparison.modified.union(comparison.added));
    if (!fields.isEmpty) owners.set(writerKey, { ...writer, fields, time: undefined });
    return owners;
  }

  /** Throws `ApplyConflictsError` unless forced. */
  async apply(
    live: ApiObject,
    config: ApiObject,
    managers: Managers,
    writer: ManagerIdentity,
    force: boolean,
    pause: Pause,
  ): Promise<Applied> {
    const owners = await this.reconciled(managers);
    const key = managerKey(writer);
    const last = owners.get(key);
    for (const apiVersion of new Set([...owners.values()].map((owner) => owner.apiVersion)))
      if (apiVersion !== this.apiVersion) await this.typedIn(live, apiVersion, '');
    const fields = this.settable(extractFields(this.schema(), config));
    owners.set(key, { ...writer, fields, time: last?.time });
    await pause();
    const merged = mergeValues(this.schema(), live, config) as ApiObject;
    await pause();
    const object = await this.prune(merged, owners, last, pause);
    await pause();
    const comparison = this.compare(live, object);
    await pause();
    const left = await runTask(this.dispossess(live, object, comparison, owners, { except: key, force }));
    return { object: deepEqual(live, object) ? undefined : object, managers: left };
  }

  private schema(apiVersion: string = this.apiVersion): MergeSchema {
    const schema = this.versions.schemaOf(apiVersion);
    if (schema === undefined) throw new Error(`${apiVersion} has no schema`);
    return schema;
  }

  /** Takes from the managers what the change adds, modifies or removes; who owns nothing more is dropped. */
  private *dispossess(
    live: ApiObject,
    object: ApiObject,
    comparison: Comparison,
    managers: Managers,
    { except, force }: { readonly except: string | undefined; readonly force: boolean },
  ): Task<Map<string, Manager>> {
    const comparisons = new Map([[this.apiVersion, comparison]]);
    const owners = new Map<string, Manager>();
    const conflicts: TakenFields[] = [];
    for (const [key, manager] of managers) {
      if (key === except) {
        owners.set(key, manager);
        continue;
      }
      const theirs = yield* this.compareIn(manager.apiVersion, live, object, comparisons);
      if (theirs === undefined) continue;
      const taken = manager.fields.intersection(theirs.modified).union(manager.fields.intersection(theirs.added));
      if (!force && !taken.isEmpty) conflicts.push({ manager, fields: taken });
      owners.set(key, { ...manager, fields: manager.fields.difference(taken).difference(theirs.removed) });
    }
    if (conflicts.length > 0) throw new ApplyConflictsError(conflicts.sort(byManager));
    for (const [key, { fields }] of owners) if (fields.isEmpty) owners.delete(key);
    return owners;
  }

  /** The same change in another version; `undefined` where that is not served. */
  private *compareIn(
    apiVersion: string,
    live: ApiObject,
    object: ApiObject,
    known: Map<string, Comparison>,
  ): Task<Comparison | undefined> {
    const found = known.get(apiVersion);
    if (found !== undefined) return found;
    const schema = this.versions.schemaOf(apiVersion);
    if (schema === undefined) return undefined;
    const [before, after] = yield* awaited(
      Promise.all([live, object].map((one) => this.versions.convert(one, apiVersion))),
    );
    const [oldMisfit, newMisfit] = [before, after].map((one) => this.misfitIn(apiVersion, one));
    if (oldMisfit ?? newMisfit) throw new ManagedFieldsError(oldMisfit ?? `failed to convert new object: ${newMisfit}`);
    const comparison = filterComparison(compareFields(schema, before, after), this.settableInOtherVersions);
    known.set(apiVersion, comparison);
    return comparison;
  }

  /** Removes what the applier applied before, applies no more, and nobody else owns. */
  private async prune(
    merged: ApiObject,
    managers: Managers,
    last: Manager | undefined,
    pause: Pause,
  ): Promise<ApiObject> {
    if (last === undefined || last.fields.isEmpty) return merged;
    const schema = this.versions.schemaOf(last.apiVersion);
    if (schema === undefined) return merged;
    const converted = await this.typedIn(
      merged,
      last.apiVersion,
      'failed to prune fields: failed to convert merged object to last applied version: ',
    );
    const lastFields = withNamedFields(schema, last.fields);
    let pruned = removeFields(schema, converted, lastFields) as ApiObject;
    await pause();
    const all = fieldsOf(schema, converted);
    pruned = await this.addBackOwned(
      { object: converted, apiVersion: last.apiVersion, fields: all },
      pruned,
      managers,
      pause,
    );
    pruned = await this.versions.convert(pruned, last.apiVersion);
    await pause();
    const lost = all.difference(fieldsOf(schema, pruned)).intersection(lastFields);
    return this.versions.convert(asVersion(removeFields(schema, converted, lost), converted), this.apiVersion);
  }

  /** Puts back what any manager owns, in each version that fields are owned in. */
  private async addBackOwned(
    merged: { readonly object: ApiObject; readonly apiVersion: string; readonly fields: FieldSet },
    pruned: unknown,
    managers: Managers,
    pause: Pause,
  ): Promise<ApiObject> {
    const owners = new Map<string, Manager[]>([
      [merged.apiVersion, []],
      ...Map.groupBy(managers.values(), ({ apiVersion }) => apiVersion),
    ]);
    let result = asVersion(pruned, merged.object);
    for (const [apiVersion, ofVersion] of owners) {
      const fields = FieldSet.unionOf(ofVersion.map((manager) => manager.fields));
      const schema = this.versions.schemaOf(apiVersion);
      if (schema === undefined || fields.isEmpty) continue;
      await pause();
      const all = await this.typedIn(
        merged.object,
        apiVersion,
        `failed to prune fields: failed add back owned items: failed to convert merged object at version ${apiVersion}: `,
      );
      const left = await this.versions.convert(result, apiVersion);
      const kept = fieldsOf(schema, left).union(withNamedFields(schema, fields));
      await pause();
      const allFields = apiVersion === merged.apiVersion ? merged.fields : fieldsOf(schema, all);
      result = asVersion(removeFields(schema, all, allFields.difference(kept)), all);
    }
    return result;
  }

  /** Conversion does not prune, so a field that the other version lacks fails the apply. */
  private async typedIn(object: ApiObject, apiVersion: string, prefix: string): Promise<ApiObject> {
    const converted = await this.versions.convert(object, apiVersion);
    const misfit = converted !== object && this.misfitIn(apiVersion, converted);
    if (misfit) throw new ManagedFieldsError(prefix + misfit);
    return converted;
  }

  /** Sets as today's schemas would have made them. */
  private async reconciled(managers: Managers): Promise<Map<string, Manager>> {
    const owners = new Map<string, Manager>();
    for (const [key, manager] of managers) {
      const schema = this.versions.schemaOf(manager.apiVersion);
      if (schema === undefined) continue;
      const fields = reconcileWithSchema(schema, manager.fields);
      owners.set(key, fields === manager.fields ? manager : { ...manager, fields });
    }
    return owners;
  }
}

/** Key of the writer in the result of `update`: it is not yet one with what the same manager did before. */
export const writerKey = '';

function fieldsOf(schema: MergeSchema, object: unknown): FieldSet {
  return withNamedFields(schema, extractFields(schema, object));
}

/** Kind and version survive every removal: conversion needs them. */
function asVersion(object: unknown, { kind, apiVersion }: ApiObject): ApiObject {
  return { ...(object as ApiObject | null), kind, apiVersion } as ApiObject;
}

function byManager(a: TakenFields, b: TakenFields): number {
  const [left, right] = [managerKey(a.manager), managerKey(b.manager)];
  return left === right ? 0 : left < right ? -1 : 1;
}
