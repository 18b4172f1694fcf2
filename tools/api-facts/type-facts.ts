import { type FieldFact, fieldFact, jsonFields, resolvedType } from './field-facts.ts';
import { factName, type GoApi, type GoField, markerValues, splitGoName } from './go-api.ts';
import { groupVersionOf } from './resource-facts.ts';

export interface TypeFact {
  /** For a type without fields. */
  readonly type?: string;
  readonly gvk?: readonly string[];
  readonly mapType?: string;
  readonly unions?: readonly object[];
  readonly fields?: Readonly<Record<string, FieldFact>>;
}

const meta = 'k8s.io/apimachinery/pkg/apis/meta/v1';
const extensions = 'k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1';

/** Structs with a JSON encoding of their own. */
const selfEncoding: Readonly<Record<string, TypeFact>> = {
  [`${extensions}.JSON`]: {},
  [`${extensions}.JSONSchemaPropsOrArray`]: {},
  [`${extensions}.JSONSchemaPropsOrBool`]: {},
  [`${extensions}.JSONSchemaPropsOrStringArray`]: {},
  [`${meta}.MicroTime`]: { type: 'string:date-time' },
  [`${meta}.Time`]: { type: 'string:date-time' },
  'k8s.io/apimachinery/pkg/api/resource.Quantity': { type: 'string' },
  'k8s.io/apimachinery/pkg/util/intstr.IntOrString': { type: 'string:int-or-string' },
};

const subresourceKinds = ['authentication/v1.TokenRequest', 'autoscaling/v1.Scale', 'policy/v1.Eviction'];
const unversionedKinds = ['APIGroup', 'APIGroupList', 'APIResourceList', 'APIVersions', 'Status'];
const kindsOfEveryGroup = ['DeleteOptions', 'WatchEvent'];

/** The types that requests to the given resources (Go names) can contain, by fact name. */
export function typeFacts(api: GoApi, resources: readonly string[]): Map<string, TypeFact> {
  const kinds = kindsOf(api, resources);
  const reached = new Set([...kinds.keys(), `${meta}.Patch`, 'k8s.io/apimachinery/pkg/version.Info']);
  const facts = new Map<string, TypeFact>();
  for (const goName of reached) {
    const fields = goName in selfEncoding ? [] : [...jsonFields(api, goName)];
    const gvk = kinds.get(goName);
    facts.set(factName(goName), selfEncoding[goName] ?? { ...(gvk && { gvk }), ...structFact(api, goName, fields) });
    for (const [, { type }] of fields) {
      const [struct] = /k8s\.io[^>]*/.exec(resolvedType(api, type)) ?? [];
      if (struct !== undefined) reached.add(struct);
    }
  }
  return facts;
}

/** Each `group/version/kind` that a type is registered as, by Go name. */
function kindsOf(api: GoApi, resources: readonly string[]): Map<string, string[]> {
  const gvk = (importPath: string, kind: string): string => {
    const { group, version } = groupVersionOf(api, importPath);
    return `${group}/${version}/${kind}`;
  };
  const kinds = new Map<string, string[]>();
  const lists = resources.map((goName) => `${goName}List`).filter((goName) => goName in api.types);
  for (const goName of [...resources, ...lists, ...subresourceKinds.map((name) => `k8s.io/api/${name}`)]) {
    const { importPath, name } = splitGoName(goName);
    kinds.set(goName, [gvk(importPath, name)]);
  }
  const packages = Object.keys(api.constants)
    .filter((goName) => goName.endsWith('.GroupName') && !/apimachinery|apidiscovery/.test(goName))
    .map((goName) => splitGoName(goName).importPath);
  for (const kind of kindsOfEveryGroup) kinds.set(`${meta}.${kind}`, packages.map((path) => gvk(path, kind)).sort());
  for (const kind of unversionedKinds) kinds.set(`${meta}.${kind}`, [`/v1/${kind}`]);
  return kinds;
}

function structFact(api: GoApi, goName: string, fields: readonly [string, GoField][]): TypeFact {
  const type = api.types[goName];
  if (type === undefined || fields.length === 0) return { type: 'object' };
  const [mapType] = markerValues(type, 'structType');
  return {
    ...(mapType && { mapType }),
    ...(type.markers.includes('union') && { unions: [unionOf(fields)] }),
    fields: Object.fromEntries(fields.map(([name, field]) => [name, fieldFact(api, field)])),
  };
}

function unionOf(fields: readonly [string, GoField][]): object {
  const [discriminator] = fields.find(([, { markers }]) => markers.includes('unionDiscriminator')) ?? [];
  const members = fields.filter(([name]) => name !== discriminator).map(([name, field]) => [name, field.name]);
  return { ...(discriminator && { discriminator }), 'fields-to-discriminateBy': Object.fromEntries(members.sort()) };
}
