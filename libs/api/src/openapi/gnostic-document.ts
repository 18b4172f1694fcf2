import {
  any,
  type Codec,
  each,
  type Fields,
  flag,
  MessageWriter,
  map,
  methodFields,
  record,
  text,
  within,
  writeFields,
} from './gnostic-writer.ts';
import type { OpenApiV2, ParameterV2 } from './open-api-v2.ts';

const texts: Codec = (writer, field, values) => writer.strings(field, values);
/** The schema of a custom resource may have an empty value where a message is expected. */
const unlessEmpty =
  (codec: Codec): Codec =>
  (writer, field, value) => {
    if (value) codec(writer, field, value);
  };

const schema: Codec = (...args) => record(schemaFields, 31)(...args);
/** AdditionalPropertiesItem { schema = 1, boolean = 2 }. */
const values: Codec = (writer, field, value) =>
  (typeof value === 'boolean' ? within(2, flag) : within(1, schema))(writer, field, value);
const schemaFields: Fields = {
  $ref: [1, text],
  format: [2, text],
  description: [4, text],
  default: [5, any],
  required: [19, texts],
  additionalProperties: [21, values],
  type: [22, unlessEmpty(within(1, text))],
  items: [23, unlessEmpty(within(1, schema))],
  properties: [25, unlessEmpty(map(1, schema))],
};

/** QueryParameterSubSchema and PathParameterSubSchema, which differ from the fifth field on. */
const simpleFields: Fields = { required: [1, flag], in: [2, text], description: [3, text], name: [4, text] };
/** Parameter { body_parameter = 1, non_body_parameter = 2 }. */
const parameterIn: Readonly<Record<ParameterV2['in'], Codec>> = {
  body: within(
    1,
    record({ description: [1, text], name: [2, text], in: [3, text], required: [4, flag], schema: [5, schema] }),
  ),
  query: within(2, within(3, record({ ...simpleFields, type: [6, text], uniqueItems: [20, flag] }))),
  path: within(2, within(4, record({ ...simpleFields, type: [5, text], uniqueItems: [19, flag] }))),
};
/** ParametersItem { parameter = 1 }. */
const parameters = each(
  within(1, (writer, field, value) => parameterIn[(value as ParameterV2).in](writer, field, value)),
);

/** ResponseValue { response = 1 }, Response { description = 1, schema = 2: SchemaItem { schema = 1 } }. */
const response = within(1, record({ description: [1, text], schema: [2, within(1, schema)] }));
const operation = record(
  {
    tags: [1, texts],
    description: [3, text],
    operationId: [5, text],
    produces: [6, texts],
    consumes: [7, texts],
    parameters: [8, parameters],
    responses: [9, map(1, response)],
    schemes: [10, texts],
  },
  13,
);
const documentFields: Fields = {
  swagger: [1, text],
  info: [2, record({ title: [1, text], version: [2, text] })],
  paths: [8, map(2, record({ ...methodFields(2, operation), parameters: [9, parameters] }))],
  definitions: [9, map(1, schema)],
};

/**
 * Encodes a version 2 document as message `openapi.v2.Document` of gnostic's OpenAPIv2.proto. Only the fields that our documents
 * have are known here. Extensions, defaults and the like are messages that hold YAML text: JSON is YAML.
 */
export function encodeGnosticDocument(document: OpenApiV2): Uint8Array {
  const writer = new MessageWriter();
  writeFields(writer, documentFields, document as never);
  return writer.finish();
}
