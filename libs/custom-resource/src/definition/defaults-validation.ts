import { currentRelease, deepEqual, type FieldError, fieldErrorsText, invalidValue } from '@orrery/api';
import { validateResources } from '../metadata/embedded-metadata.ts';
import { metaFields, prune } from '../pruning/prune.ts';
import { DefaultRules } from '../rules/schema-rules.ts';
import {
  childPath,
  isEmbedded,
  isJsonObject,
  itemsOf,
  type JsonObject,
  keyPath,
  type Schema,
} from '../schema/schema-node.ts';
import { validateDefaultValue } from '../validation/validate-value.ts';
import { ValidationBudget } from '../validation/validation-budget.ts';
import { errorsUnder } from '../validation/value-errors.ts';

/** Defaults must be right by the schema that they stand in. */
export function validateDefaults(root: Schema, path: string, budget = new ValidationBudget()): FieldError[] {
  const rules = new DefaultRules(currentRelease());
  return validateNode({ ...root, 'x-kubernetes-embedded-resource': true }, path, undefined, (schema, at) => {
    const errors = errorsUnder(at, validateDefaultValue(schema, budget));
    return errors.length > 0 ? errors : rules.validate(schema, at);
  });
}

/** Checks a schema's default against its keywords and CEL rules. */
type ValueCheck = (schema: Schema, path: string) => FieldError[];

/** Puts a value where the default would stand in an object of the API. */
type Surrounding = (value: unknown) => JsonObject;

function validateNode(
  schema: Schema,
  path: string,
  insideMeta: Surrounding | undefined,
  check: ValueCheck,
): FieldError[] {
  const meta = isEmbedded(schema) ? undefined : insideMeta;
  const items = itemsOf(schema);
  return [
    ...(schema.default === undefined ? [] : validateDefault(schema, childPath(path, 'default'), meta, check)),
    ...(items ? validateNode(items, childPath(path, 'items'), meta && ((value) => meta([value])), check) : []),
    ...Object.entries(schema.properties ?? {}).flatMap(([name, property]) => {
      const at = keyPath(childPath(path, 'properties'), name);
      const around = isEmbedded(schema) && metaFields.has(name) ? surroundingRoot : meta;
      return validateNode(property, at, around && ((value) => around({ [name]: value })), check);
    }),
  ];
}

function surroundingRoot(value: unknown): JsonObject {
  return { apiVersion: 'validation/v1', kind: 'Validation', ...(isJsonObject(value) ? value : {}) };
}

function validateDefault(
  schema: Schema,
  path: string,
  insideMeta: Surrounding | undefined,
  check: ValueCheck,
): FieldError[] {
  const { default: value } = schema;
  if (insideMeta) {
    const problem = metadataProblem(insideMeta(structuredClone(value)));
    return problem === undefined
      ? check(schema, path)
      : [invalidValue(path, value, `must result in valid metadata: ${problem}`)];
  }
  const pruned = structuredClone(value);
  prune(pruned, schema, isEmbedded(schema));
  const unknown = deepEqual(pruned, value) ? [] : [invalidValue(path, value, 'must not have unknown fields')];
  const embedded = validateResources(value, schema, path);
  return [...unknown, ...(embedded.length > 0 ? embedded : check(schema, path))];
}

function metadataProblem(object: JsonObject): string | undefined {
  const errors = validateResources(object, { 'x-kubernetes-embedded-resource': true }, '');
  return errors.length > 0 ? fieldErrorsText(errors) : undefined;
}
