import { apiVersionOf, badRequest, internal, invalid, invalidValue, jsonKind, parseApiVersion } from '@orrery/api';
import { typeMetaPrefix } from '../type-meta/type-meta.ts';
import type { ResourceContext } from './resource-context.ts';

/** A custom resource does not say what it is. */
export class MissingKindError extends Error {}

type Fields = Readonly<Record<string, unknown>>;

/**
 * A custom resource has to say what it is: other than for built-in kinds, nothing is taken from the path. `text`: the object as it came.
 * Throws `MissingKindError`, `BadRequest`, `Invalid`.
 */
export function checkCustomKind(fields: Fields, context: ResourceContext, text: () => string): void {
  const { apiVersion } = typeMetaOf(fields, text);
  const wanted = apiVersionOf(context.info);
  if (apiVersion !== wanted) {
    throw badRequest(`the API version in the data (${apiVersion}) does not match the expected API version (${wanted})`);
  }
  checkPatchedCustomKind(fields, context, text);
}

/** The same for what a patch has made of an object: any other version is as wrong as any other kind. Throws `MissingKindError`, `Invalid`. */
export function checkPatchedCustomKind(fields: Fields, context: ResourceContext, text: () => string): void {
  const { kind, apiVersion } = typeMetaOf(fields, text);
  if (apiVersion === '')
    throw internal(new Error("Object 'apiVersion' is missing in 'object has no apiVersion field'"));
  const { info, target } = context;
  // A status update takes both from the stored object.
  if (target.subresource === 'status') return;
  const wanted = apiVersionOf(info);
  const findings = [
    ...(kind === info.kind ? [] : [invalidValue('kind', kind, `must be ${info.kind}`)]),
    ...(apiVersion === wanted ? [] : [invalidValue('apiVersion', apiVersion, `must be ${wanted}`)]),
  ];
  if (findings.length > 0)
    throw invalid({ group: parseApiVersion(apiVersion)?.group ?? '', kind }, nameOf(fields), findings);
}

function typeMetaOf(fields: Fields, text: () => string): { kind: string; apiVersion: string } {
  const [apiVersion = '', kind = ''] = ['apiVersion', 'kind'].map((name) => {
    const value = fields[name] ?? '';
    if (typeof value === 'string') return value;
    throw new MissingKindError(
      `${typeMetaPrefix}json: cannot unmarshal ${jsonKind(value)} into Go struct field .${name} of type string`,
    );
  });
  if (kind === '') throw new MissingKindError(`Object 'Kind' is missing in '${text()}'`);
  return { kind, apiVersion };
}

function nameOf({ metadata }: Fields): string {
  const { name } = (metadata ?? {}) as { readonly name?: unknown };
  return typeof name === 'string' ? name : '';
}
