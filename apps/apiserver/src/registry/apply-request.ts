import {
  type ApiError,
  type ApiObject,
  ApplyConflictsError,
  apiVersionOf,
  badRequest,
  booleanParameter,
  checkShape,
  integerLimitText,
  isRecord,
  jsonKind,
  kindText,
  ManagedFieldsError,
  objectText,
  unknownFailure,
} from '@orrery/api';
import { readYamlBody } from '@orrery/api/yaml';
import type { FieldTracker } from './field-tracker.ts';
import type { ObjectDecoder } from './object-decoder.ts';
import type { PatchRequest } from './patch-request.ts';
import { fieldValidationOf, type ResourceContext } from './resource-context.ts';

/** Lays the object of an apply request over the live one. */
export class ApplyRequest {
  private readonly config: ApiObject;
  private readonly options: { readonly manager: string; readonly force: boolean };

  /** Throws `BadRequest` for what is no object. */
  constructor(
    private readonly context: ResourceContext,
    private readonly patch: PatchRequest,
    private readonly fields: FieldTracker,
    private readonly decoder: ObjectDecoder,
  ) {
    const { query } = context.request;
    if (patch.failure) throw patch.failure;
    this.config = configOf(patch.value);
    const force = booleanParameter(query, 'force') ?? false;
    this.options = { manager: query.get('fieldManager') ?? '', force };
  }

  /**
   * The object to be, in the stored version, with defaults and managed fields. Notes warnings. Throws `Conflict` for fields that others own
   * unless forced, and for an object that does not fit its kind.
   */
  async appliedTo(live: ApiObject | undefined): Promise<ApiObject> {
    const { context, config } = this;
    this.checkKind();
    const merged = await this.merged(live);
    await context.notes.yieldIfBusy();
    const { object, typeErrors } = this.decoder.decodeApplied(merged, context);
    const [typeError] = [...this.entryErrors(), ...typeErrors];
    if (typeError !== undefined) {
      if (typeError.endsWith(integerLimitText)) throw badRequest(typeError);
      throw unknownFailure(
        `failed to convert new object (${objectText(config)}) to proper version: unable to convert unstructured object to ${kindText(config)}: ${typeError}`,
      );
    }
    this.judgeDuplicates();
    return object;
  }

  private async merged(live: ApiObject | undefined): Promise<ApiObject> {
    const { context, config, options } = this;
    try {
      return await this.fields.apply(context, live, config, options);
    } catch (error) {
      throw asApiError(error);
    }
  }

  /** Kind and version must be said, and be those of the path. */
  private checkKind(): void {
    const { info } = this.context;
    const { kind, apiVersion, metadata } = this.config;
    if (kind !== info.kind || apiVersion !== apiVersionOf(info)) {
      throw badRequest(`invalid object type: ${kindText(this.config)}`);
    }
    if (areEntries(metadata?.managedFields)) throw badRequest('metadata.managedFields must be nil');
  }

  /** Merging replaces the request's managed fields, which upstream decodes first. */
  private entryErrors(): readonly string[] {
    const managedFields = this.config.metadata?.managedFields;
    if (!managedFields || this.context.info.custom) return [];
    return checkShape('apimachinery.pkg.apis.meta.v1.ObjectMeta', { managedFields }, '', undefined, {
      isUnstructured: true,
    }).typeErrors;
  }

  private judgeDuplicates(): void {
    const { request, notes } = this.context;
    const validation = fieldValidationOf(request.query);
    if (this.patch.duplicateFields.length === 0 || validation === 'Ignore') return;
    const repeated = readYamlBody(request.body).repeatedKeys.map(
      ({ key, line }) => `line ${line}: key ${JSON.stringify(key)} already set in map`,
    );
    if (validation === 'Warn') for (const finding of repeated) notes.warn(finding);
    else
      throw badRequest(
        `error strict decoding YAML: error converting YAML to JSON: ${['yaml: unmarshal errors:', ...repeated].join('\n  ')}`,
      );
  }
}

function configOf(value: unknown): ApiObject {
  if (value === null || value === undefined || isRecord(value)) return (value ?? {}) as unknown as ApiObject;
  const problem = `json: cannot unmarshal ${jsonKind(value)} into Go value of type map[string]interface {}`;
  throw badRequest(`error decoding YAML: error unmarshaling JSON: while decoding JSON: ${problem}`);
}

/** Upstream overlooks managed fields that it cannot decode. */
function areEntries(value: unknown): boolean {
  const type = 'apimachinery.pkg.apis.meta.v1.ManagedFieldsEntry';
  return (
    Array.isArray(value) && value.every((entry) => isRecord(entry) && checkShape(type, entry).typeErrors.length === 0)
  );
}

function asApiError(error: unknown): unknown {
  if (error instanceof ApplyConflictsError) return error.toApiError() satisfies ApiError;
  return error instanceof ManagedFieldsError ? unknownFailure(error.message) : error;
}
