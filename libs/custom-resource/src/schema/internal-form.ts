import type { CustomResourceDefinitionVersion, ValidationRule } from '@orrery/api';
import { isJsonObject, type JsonObject, nodesOf, type Schema } from './schema-node.ts';

/* Upstream's errors show the parts of a CRD as its internal Go types: with their field names, and with zero values. */

/** A larger schema is shown as it was sent: each node grows to 800 bytes. */
const nodesMax = 1000;

type Form = (value: unknown) => unknown;

const text: Form = (value) => value ?? '';
const flag: Form = (value) => value ?? false;
const plain: Form = (value) => value ?? null;
const listOf =
  (form: Form): Form =>
  (value) =>
    Array.isArray(value) ? value.map(form) : null;
const node: Form = (value) => schemaForm(value);
const mapOf =
  (form: Form): Form =>
  (value) =>
    isJsonObject(value)
      ? Object.fromEntries(
          Object.keys(value)
            .sort()
            .map((key) => [key, form(value[key])]),
        )
      : null;
const nodeOrFlag: Form = (value) => (value === undefined ? null : { Allows: value !== false, Schema: node(value) });

/** Go's names are those of JSON, but for case, punctuation and the word `kubernetes`. */
function struct(fields: Readonly<Record<string, Form>>): Form {
  const keyOf = (name: string) => name.replace(/kubernetes|\W/g, '').toLowerCase();
  return (value) => {
    if (!isJsonObject(value)) return null;
    const given: JsonObject = Object.fromEntries(Object.entries(value).map(([name, field]) => [keyOf(name), field]));
    return Object.fromEntries(Object.entries(fields).map(([name, form]) => [name, form(given[keyOf(name)])]));
  };
}

const ruleForm = struct({
  Rule: text,
  Message: text,
  MessageExpression: text,
  Reason: plain,
  FieldPath: text,
  OptionalOldSelf: plain,
});

const schemaForm = struct({
  ID: text,
  Schema: text,
  Ref: plain,
  Description: text,
  Type: text,
  Nullable: flag,
  Format: text,
  Title: text,
  Default: plain,
  Maximum: plain,
  ExclusiveMaximum: flag,
  Minimum: plain,
  ExclusiveMinimum: flag,
  MaxLength: plain,
  MinLength: plain,
  Pattern: text,
  MaxItems: plain,
  MinItems: plain,
  UniqueItems: flag,
  MultipleOf: plain,
  Enum: plain,
  MaxProperties: plain,
  MinProperties: plain,
  Required: plain,
  Items: internalItems,
  AllOf: listOf(node),
  OneOf: listOf(node),
  AnyOf: listOf(node),
  Not: node,
  Properties: mapOf(node),
  AdditionalProperties: nodeOrFlag,
  PatternProperties: mapOf(node),
  Dependencies: mapOf((value) => (Array.isArray(value) ? { Schema: null, Property: value } : value)),
  AdditionalItems: nodeOrFlag,
  Definitions: mapOf(node),
  ExternalDocs: struct({ Description: text, URL: text }),
  Example: plain,
  XPreserveUnknownFields: plain,
  XEmbeddedResource: flag,
  XIntOrString: flag,
  XListMapKeys: plain,
  XListType: plain,
  XMapType: plain,
  XValidations: listOf(ruleForm),
});

const versionForm = struct({
  Name: text,
  Served: flag,
  Storage: flag,
  Deprecated: flag,
  DeprecationWarning: plain,
  Schema: struct({ OpenAPIV3Schema: node }),
  Subresources: struct({
    Status: plain,
    Scale: struct({ SpecReplicasPath: text, StatusReplicasPath: text, LabelSelectorPath: plain }),
  }),
  AdditionalPrinterColumns: listOf(
    struct({
      Name: text,
      Type: text,
      Format: text,
      Description: text,
      Priority: (value) => value ?? 0,
      JSONPath: text,
    }),
  ),
  SelectableFields: listOf(struct({ JSONPath: text })),
});

export function internalRule(rule: ValidationRule): unknown {
  return ruleForm(rule);
}

export function internalSchema(schema: Schema): unknown {
  return nodesOf(schema).length > nodesMax ? schema : node(schema);
}

export function internalVersions(versions: readonly CustomResourceDefinitionVersion[]): unknown {
  return nodesOf(versions.map(({ schema }) => schema?.openAPIV3Schema ?? {})).length > nodesMax
    ? versions
    : versions.map(versionForm);
}

export function internalItems(items: unknown): unknown {
  if (Array.isArray(items) && nodesOf(items).length > nodesMax) return items;
  return items === undefined ? null : { Schema: node(items), JSONSchemas: listOf(node)(items) };
}
