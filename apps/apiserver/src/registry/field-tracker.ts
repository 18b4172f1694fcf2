import {
  ApiError,
  type ApiObject,
  apiVersionOf,
  convertVersion,
  deepEqual,
  emptyObjectOf,
  FieldManager,
  invalid,
  type ManagedFieldsEntry,
  ManagedFieldsError,
  managedFieldsProblem,
  type ResourceInfo,
  ResourceTable,
  ResourceVersions,
  settableFields,
} from '@orrery/api';
import { awaited, type Clock, formatTime, type Task, type Work } from '@orrery/runtime';
import type { ObjectVersions } from '../custom-resources/object-versions.ts';
import { fieldManagerOf } from './field-manager-name.ts';
import type { ResourceContext } from './resource-context.ts';
import { fieldManagerErrors } from './write-options.ts';

/** Keeps `metadata.managedFields` through all writes of the registry. */
export class FieldTracker {
  /** By resource in its version, then by subresource: as many as the table has rows. */
  private readonly managers = new WeakMap<ResourceInfo, Map<string, FieldManager>>();

  constructor(
    private readonly resources: Pick<ResourceTable, 'byKind'>,
    private readonly versions: Pick<ObjectVersions, 'convert'>,
    private readonly clock: Clock,
  ) {}

  /** Notes on `object` what the request changes, before admission changes more. Both are in the stored version; no `live`: a create. */
  *track(context: ResourceContext, live: ApiObject | undefined, object: ApiObject): Task<void> {
    const { info, stored } = context;
    const entries = yield* this.managerFor(context).updating(
      live && convertVersion(live, stored, info),
      convertVersion(object, stored, info),
      fieldManagerOf(context),
      this.now(),
      context.notes.yieldIfBusy,
    );
    if (object.metadata.managedFields) checkNewManagers(context, entries ?? [], live, object);
    setEntries(object, entries);
  }

  /**
   * The live object with an applied one merged in, in the version of the request, without defaults. Throws `ApplyConflictsError`,
   * `ManagedFieldsError`.
   */
  apply(
    context: ResourceContext,
    live: ApiObject | undefined,
    config: ApiObject,
    options: { readonly manager: string; readonly force: boolean },
  ): Promise<ApiObject> {
    const { info, stored } = context;
    const current = live && convertVersion(live, stored, info);
    return this.managerFor(context).apply(current, config, options, this.now(), context.notes.yieldIfBusy);
  }

  /** Runs admission; managed fields that cannot be read any more after it are those from before, and the client is told. */
  *guard(object: ApiObject, admit: () => Work<void>, warn: (text: string) => void): Task<void> {
    const entries = object.metadata.managedFields;
    yield* awaited(admit());
    if (object.metadata.managedFields === entries) return;
    const problem = managedFieldsProblem(object.metadata.managedFields);
    if (problem === undefined) return;
    setEntries(object, entries);
    warn(
      `.metadata.managedFields was in an invalid state after admission; this could be caused by an outdated mutating admission controller; please fix your requests: ${problem}`,
    );
  }

  private managerFor({ info, target }: ResourceContext): FieldManager {
    const { subresource } = target;
    const bySubresource = this.managers.getOrInsertComputed(info, () => new Map());
    return bySubresource.getOrInsertComputed(subresource, () => this.newManager(info, subresource));
  }

  private newManager(info: ResourceInfo, subresource: string): FieldManager {
    const apiVersion = apiVersionOf(info);
    // A manager keeps its fields when the version that it wrote is no longer served, as after an upgrade.
    const kinds = info.custom ? this.resources : ResourceTable.ofAnyVersion(info.release);
    return new FieldManager({
      apiVersion,
      subresource,
      versions: new ResourceVersions(
        info,
        (group, version, kind) => kinds.byKind(group, version, kind) ?? unservedRow(info, group, version),
        (object, from, to) => {
          const converted = this.versions.convert(object, from, to);
          return converted instanceof Promise ? converted.catch(failTracking) : converted;
        },
      ),
      settable: settableFields(info, subresource),
      release: info.release,
      isCustom: info.custom !== undefined,
      empty: emptyObjectOf(info, apiVersion),
    });
  }

  private now(): string {
    return formatTime(this.clock.now());
  }
}

/** Throws `ManagedFieldsError` for a version that the CRD has lost. */
function unservedRow(info: ResourceInfo, group: string, version: string): ResourceInfo | undefined {
  if (group !== info.group) return undefined;
  const custom = info.custom?.inVersion(version);
  if (!custom && info.custom?.decodesStrictly)
    throw new ManagedFieldsError(`request to convert CR to an invalid group/version: ${group}/${version}`);
  return custom && { ...info, version, custom };
}

/** A failing conversion webhook fails an apply, but costs an update only its managed fields. */
function failTracking(error: unknown): never {
  throw error instanceof ApiError ? new ManagedFieldsError(error.message) : error;
}

/** Nothing but the order of fields, and the times of managers, tells the objects apart: there is nothing to write. */
export function isUnchanged(object: ApiObject, old: ApiObject): boolean {
  const { metadata, ...rest } = object;
  const { metadata: oldMetadata, ...oldRest } = old;
  const { managedFields = [], resourceVersion: _, ...others } = metadata;
  const { managedFields: oldManagedFields = [], resourceVersion: __, ...oldOthers } = oldMetadata;
  return (
    deepEqual(rest, oldRest) &&
    deepEqual(others, oldOthers) &&
    (managedFields === oldManagedFields || deepEqual(managedFields.map(withoutTime), oldManagedFields.map(withoutTime)))
  );
}

/** A request can name managers in `managedFields`. Those that are stored already stay valid. */
function checkNewManagers(
  { stored }: ResourceContext,
  entries: readonly ManagedFieldsEntry[],
  live: ApiObject | undefined,
  { metadata }: ApiObject,
): void {
  const known = new Set(live?.metadata.managedFields?.map(({ manager }) => manager));
  for (const [index, { manager = '' }] of entries.entries()) {
    if (known.has(manager)) continue;
    const errors = fieldManagerErrors(manager).map((error) => ({
      ...error,
      field: `metadata.managedFields[${index}].manager`,
    }));
    if (errors.length > 0) throw invalid(stored, metadata.name ?? '', errors);
  }
}

function setEntries(object: ApiObject, entries: ManagedFieldsEntry[] | undefined): void {
  if (entries === undefined) delete object.metadata.managedFields;
  else object.metadata.managedFields = entries;
}

function withoutTime({ time: _, ...entry }: ManagedFieldsEntry): ManagedFieldsEntry {
  return entry;
}
