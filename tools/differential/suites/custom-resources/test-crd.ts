import { type ApiRequest, type ApiResponse, parsedJson } from '../../run/api-connection.ts';
import { isRecord, type JsonRecord, valueAt } from '../../run/json-path.ts';
import type { Session } from '../../run/session.ts';

export const crdsPath = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
export const asTable = { accept: 'application/json;as=Table;g=meta.k8s.io;v=v1' };
export const freeObject = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };
export const text = { type: 'string' };
export const integer = { type: 'integer' };

export const objectOf = (properties: JsonRecord, rest: JsonRecord = {}) => ({ type: 'object', properties, ...rest });
export const listOf = (items: unknown, rest: JsonRecord = {}) => ({ type: 'array', items, ...rest });
export const mapOf = (additionalProperties: unknown, rest: JsonRecord = {}) => ({
  type: 'object',
  additionalProperties,
  ...rest,
});
export const keyedBy = (...keys: string[]) => ({ 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': keys });
export const ruled = (...rules: (string | JsonRecord)[]) => ({
  'x-kubernetes-validations': rules.map((rule) => (typeof rule === 'string' ? { rule } : rule)),
});

export function versionOf(openAPIV3Schema: unknown, rest: JsonRecord = {}): JsonRecord {
  return {
    name: 'v1',
    served: true,
    storage: true,
    schema: { openAPIV3Schema },
    subresources: { status: {} },
    ...rest,
  };
}

/** The kind Gadget, in a group of the script's own. */
export class TestCrd {
  readonly session: Session;
  readonly group: string;
  readonly crdPath: string;
  private installs = 0;
  private isNamespaced = true;

  constructor(session: Session, prefix = 'a') {
    this.session = session;
    this.group = `${prefix}.${session.namespace}.test`;
    this.crdPath = `${crdsPath}/gadgets.${this.group}`;
  }

  manifest(versions: readonly JsonRecord[], spec: JsonRecord = {}) {
    return {
      apiVersion: 'apiextensions.k8s.io/v1',
      kind: 'CustomResourceDefinition',
      metadata: { name: `gadgets.${this.group}` },
      spec: { group: this.group, scope: 'Namespaced', names: { plural: 'gadgets', kind: 'Gadget' }, versions, ...spec },
    };
  }

  /** Creates or changes the CRD. A printer column shows when the server uses it. */
  async install(versions: readonly JsonRecord[], spec: JsonRecord = {}): Promise<void> {
    this.installs += 1;
    this.isNamespaced = spec.scope !== 'Cluster';
    const marker = { name: `Install${this.installs}`, type: 'string', jsonPath: '.kind' };
    const marked = versions.map((version) => ({
      ...version,
      additionalPrinterColumns: [marker, version.additionalPrinterColumns ?? []].flat(),
    }));
    const body = this.manifest(marked, spec);
    await this.session.prepare(
      this.installs === 1
        ? { method: 'POST', path: crdsPath, body }
        : { method: 'PATCH', path: this.crdPath, contentType: 'application/merge-patch+json', body },
    );
    await this.session.until({ path: this.crdPath }, (response) => response.text.includes('InitialNamesAccepted'));
    for (const { name } of versions.filter(({ served }) => served))
      await this.session.until({ path: this.path('', String(name)), headers: asTable }, (response) =>
        response.text.includes(marker.name),
      );
  }

  path(rest = '', version = 'v1'): string {
    return `/apis/${this.group}/${version}${this.isNamespaced ? `/namespaces/${this.session.namespace}` : ''}/gadgets${rest}`;
  }

  object(name: string, fields: JsonRecord, version = 'v1'): JsonRecord {
    const { metadata = {} } = fields;
    return {
      apiVersion: `${this.group}/${version}`,
      kind: 'Gadget',
      ...fields,
      metadata: isRecord(metadata) ? { name, ...metadata } : metadata,
    };
  }

  check(label: string, request: ApiRequest): Promise<ApiResponse> {
    return this.session.check(label, { ...request, mask: withoutChance });
  }
}

/** Upstream quotes revisions, and visits an object's fields in random order. */
function withoutChance(response: string): string {
  const masked = response
    .replace(/(resourceVersion(?:\\+":\\+"|:))\d+/g, '$1N')
    .replace(/(?<=errors:\\n {2})(?:[^"\\]|\\.)*/, (errors) => errors.split('\\n  ').sort().join('\\n  '));
  const status = masked.includes(' is invalid: [') && parsedJson(masked);
  const causes = valueAt(status, 'details', 'causes');
  if (!isRecord(status) || !Array.isArray(causes) || new Set(causes.map(({ field }) => field)).size < 2) return masked;
  const errors = [...new Set(causes.map(({ field, message }) => `${field}: ${message}`))];
  return JSON.stringify({
    ...status,
    message: String(status.message).replace(errors.join(', '), () => errors.toSorted().join(', ')),
  });
}
