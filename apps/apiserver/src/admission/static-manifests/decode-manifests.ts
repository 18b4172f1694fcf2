import {
  type ApiObject,
  apiVersionOf,
  applyDefaults,
  checkShape,
  invalid,
  isRecord,
  type ResourceInfo,
  strategyOf,
  type ValidatingWebhook,
} from '@orrery/api';
import { readYamlDocuments, type YamlDocument } from '@orrery/api/yaml';
import { errorMessage } from '@orrery/runtime';
import { ConfigurationFault } from '../../config/decode-configuration.ts';
import { withExpressionErrors } from '../policy/expression-validation.ts';

const staticSuffix = '.static.k8s.io';

/** A webhook configuration, policy or binding, with the fields that refer to other objects. */
type Manifest = ApiObject & {
  readonly webhooks?: readonly ValidatingWebhook[];
  readonly spec?: { readonly policyName?: string; readonly paramKind?: object; readonly paramRef?: object };
};

/** The objects in one plugin's files, defaulted and validated, in the order of their names. `rows`: its kinds. Throws `ConfigurationFault`. */
export function decodeManifests(files: ReadonlyMap<string, Uint8Array>, rows: readonly ResourceInfo[]): ApiObject[] {
  const manifests: Manifest[] = [];
  for (const [path, content] of files) {
    try {
      for (const value of readYamlDocuments(content).flatMap(itemsOf)) {
        const manifest = decode(value, rows);
        checkStatic(manifest, manifests);
        manifests.push(manifest);
      }
    } catch (cause) {
      throw new ConfigurationFault(`error loading ${path}: ${errorMessage(cause)}`, { cause });
    }
  }
  checkBindings(manifests);
  return manifests.sort((a, b) => (a.metadata.name < b.metadata.name ? -1 : 1));
}

function itemsOf({ value, repeatedKeys }: YamlDocument): unknown[] {
  const [repeated] = repeatedKeys;
  if (repeated) throw new ConfigurationFault(`duplicate field ${JSON.stringify(repeated.key)}`);
  if (!isRecord(value) || !String(value.kind).endsWith('List') || !Array.isArray(value.items)) return [value];
  const kind = String(value.kind).slice(0, -'List'.length);
  return value.items.map((item) => ({ apiVersion: value.apiVersion, kind, ...item }));
}

function decode(value: unknown, rows: readonly ResourceInfo[]): Manifest {
  const info = rows.find((row) => isRecord(value) && row.kind === value.kind && apiVersionOf(row) === value.apiVersion);
  if (info === undefined) {
    throw new ConfigurationFault(`expected ${rows.map((row) => `${apiVersionOf(row)} ${row.kind}`).join(' or ')}`);
  }
  const { pruned, unknownFields, typeErrors } = checkShape(info.typeName, value, '', info.release?.types);
  const problems = [...typeErrors, ...unknownFields.map((path) => `unknown field ${JSON.stringify(path)}`)];
  if (problems.length > 0) throw new ConfigurationFault(problems.join(', '));
  const object = pruned as ApiObject;
  applyDefaults(info, object);
  // Validated without the suffix, which the API rejects.
  const name = (object.metadata.name ?? '').replaceAll(staticSuffix, '');
  const findings = withExpressionErrors(
    strategyOf(info).validate({ ...object, metadata: { ...object.metadata, name } }),
    info,
    object,
  );
  if (findings.length > 0) throw invalid(info, object.metadata.name, findings);
  return object;
}

/** Static manifests apply before any API object exists, so they cannot depend on one. */
function checkStatic({ kind, metadata: { name }, webhooks, spec }: Manifest, earlier: readonly Manifest[]): void {
  const fault = (detail: string) => new ConfigurationFault(`${kind} "${name}": ${detail}`);
  if (!name.endsWith(staticSuffix)) throw fault(`must have a name ending with "${staticSuffix}"`);
  if (earlier.some((other) => other.kind === kind && other.metadata.name === name)) throw fault('duplicate name');
  if (spec?.paramKind) throw fault('spec.paramKind is not supported for static manifests');
  if (spec?.paramRef) throw fault('spec.paramRef is not supported for static manifests');
  if (webhooks?.some(({ clientConfig }) => clientConfig.service)) {
    throw fault('clientConfig.service is not supported for static manifests; use clientConfig.url instead');
  }
}

function checkBindings(manifests: readonly Manifest[]): void {
  const policies = manifests.filter(({ kind }) => kind.endsWith('Policy')).map(({ metadata }) => metadata.name);
  for (const { metadata, spec } of manifests) {
    if (spec?.policyName === undefined || policies.includes(spec.policyName)) continue;
    throw new ConfigurationFault(
      `binding "${metadata.name}" references policy "${spec.policyName}" which does not exist in the manifest directory`,
    );
  }
}
