import type { CustomResourceDefinitionVersion } from '@orrery/api/objects';
import { checkOptionNames, DeclarationError } from '@orrery/controller';
import { type Fields, field, type Schema } from './field.ts';

/** One version of a kind. */
export interface VersionOptions<Spec extends Fields = Fields, Status extends Fields = Fields> {
  /** The fields of `spec`, made with `field`. */
  readonly spec: Spec;
  /** All of them optional. `conditions` is always there. */
  readonly status?: Status;
  /** CEL rules over the whole spec, each with its message: `{ 'self.min <= self.max': 'min exceeds max' }`. */
  readonly rules?: Readonly<Record<string, string>>;
  /** What `kubectl get` shows beside name and age, as JSON paths by heading: `{ Image: '.spec.image' }`. */
  readonly columns?: Readonly<Record<string, string>>;
  /** Serves the `scale` subresource, for `kubectl scale` and HPAs. */
  readonly scale?: {
    /** Such as `.spec.replicas`. */
    readonly specReplicasPath: string;
    /** Such as `.status.replicas`. */
    readonly statusReplicasPath: string;
    /** A field with the pods' label selector as text, which an HPA needs. */
    readonly labelSelectorPath?: string;
  };
  /** The warning that clients of this version get. */
  readonly deprecated?: string;
}

export const versionOptionNames = [
  'spec',
  'status',
  'rules',
  'columns',
  'scale',
  'deprecated',
] satisfies (keyof VersionOptions)[];

export const conditions = field.array(
  field.object({
    type: field.string(),
    status: field.enum(['True', 'False', 'Unknown']),
    reason: field.string(),
    message: field.string().optional(),
    lastTransitionTime: field.string({ format: 'date-time' }),
    observedGeneration: field.integer().optional(),
  }),
  { keys: ['type'] },
);

/** The version's entry in the CustomResourceDefinition. */
export function versionEntry(name: string, options: VersionOptions, storage: boolean): CustomResourceDefinitionVersion {
  const { rules = {}, columns = {}, scale, deprecated } = options;
  if (options.spec === undefined) throw new DeclarationError(`version ${name} needs "spec": its fields by name`);
  const spec = Object.entries(rules).reduce((all, rule) => all.rule(...rule), field.object(options.spec));
  const { required: _, ...status } = field.object({ ...options.status, conditions }).schema;
  // The type promises a spec to readers. A default would have to meet the rules, which an empty spec need not.
  const isNeeded = spec.schema.required !== undefined || Object.keys(rules).length > 0;
  const properties = { spec: (isNeeded ? spec : spec.default({})).schema, status };
  const schema = { type: 'object', properties, ...(isNeeded && { required: ['spec'] }) };
  return {
    name,
    served: true,
    storage,
    ...(deprecated !== undefined && { deprecated: true, deprecationWarning: deprecated }),
    schema: { openAPIV3Schema: schema },
    subresources: { status: {}, ...(scale && { scale: checkedScale(schema, scale) }) },
    additionalPrinterColumns: [
      ...Object.entries(columns).map(([name, jsonPath]) => ({ name, jsonPath, type: columnType(schema, jsonPath) })),
      { name: 'Age', jsonPath: '.metadata.creationTimestamp', type: 'date' },
    ],
  };
}

/** The API server accepts any path, and then fails each request for the scale. */
function checkedScale(schema: Schema, scale: NonNullable<VersionOptions['scale']>) {
  checkOptionNames('"scale"', scale, ['specReplicasPath', 'statusReplicasPath', 'labelSelectorPath']);
  const check = (name: keyof typeof scale, begin: string, type: string): void => {
    const path = scale[name];
    if (path?.startsWith(begin) && columnType(schema, path, name) === type) return;
    throw new DeclarationError(
      `${name} is the path of a field of type ${type} that begins with "${begin}", not ${JSON.stringify(path)}`,
    );
  };
  check('specReplicasPath', '.spec.', 'integer');
  check('statusReplicasPath', '.status.', 'integer');
  if (scale.labelSelectorPath !== undefined) check('labelSelectorPath', '.', 'string');
  return { ...scale };
}

/** A column whose type is not that of its field, or whose path is misspelt, would stay empty without a word. */
function columnType(root: Schema, path: string, subject = 'the column'): string {
  if (!/^\.(spec|status)(\.\w+)+$/.test(path)) return 'string';
  let schema = root;
  for (const name of path.split('.').slice(1)) {
    if (schema['x-kubernetes-preserve-unknown-fields']) return 'string';
    const properties = (schema.properties ?? {}) as Record<string, Schema>;
    const next = properties[name] ?? (schema.additionalProperties as Schema | undefined);
    if (next === undefined) {
      throw new DeclarationError(
        `${subject} ${path} names no field "${name}"; there are ${Object.keys(properties).join(', ')}`,
      );
    }
    schema = next;
  }
  if (schema.format === 'date-time') return 'date';
  return ['integer', 'number', 'boolean'].find((type) => type === schema.type) ?? 'string';
}
