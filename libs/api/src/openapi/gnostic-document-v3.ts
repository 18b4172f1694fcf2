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
import type { OpenApiV3 } from './open-api-v3.ts';

const double: Codec = (writer, field, value) => writer.double(field, value);
const count: Codec = (writer, field, value) => writer.int64(field, value);

const plainSchema: Codec = (...args) => record(schemaFields, 36)(...args);
const schema: Codec = (writer, field, value) =>
  (Object.hasOwn(value, '$ref') ? within(2, record({ $ref: [1, text] })) : within(1, plainSchema))(
    writer,
    field,
    value,
  );
const values: Codec = (writer, field, value) =>
  (typeof value === 'boolean' ? within(2, flag) : within(1, schema))(writer, field, value);
/** The format has only scalar defaults. */
const scalar: Codec = (writer, field, value) =>
  record({
    number: [1, double],
    boolean: [2, (to, at, is) => to.int64(at, Number(is))],
    string: [3, (to, at, one) => to.strings(at, [one])],
  })(writer, field, { [typeof value]: value } as never);

const schemaFields: Fields = {
  nullable: [1, flag],
  example: [7, any],
  title: [9, text],
  multipleOf: [10, double],
  maximum: [11, double],
  exclusiveMaximum: [12, flag],
  minimum: [13, double],
  exclusiveMinimum: [14, flag],
  maxLength: [15, count],
  minLength: [16, count],
  pattern: [17, text],
  maxItems: [18, count],
  minItems: [19, count],
  uniqueItems: [20, flag],
  maxProperties: [21, count],
  minProperties: [22, count],
  required: [23, each(text)],
  enum: [24, each(any)],
  type: [25, text],
  allOf: [26, each(schema)],
  oneOf: [27, each(schema)],
  anyOf: [28, each(schema)],
  not: [29, plainSchema],
  items: [30, within(1, schema)],
  properties: [31, map(1, schema)],
  additionalProperties: [32, values],
  default: [33, scalar],
  description: [34, text],
  format: [35, text],
};
const content = map(1, record({ schema: [1, schema] }));
const parameters = each(
  within(
    1,
    record({ name: [1, text], in: [2, text], description: [3, text], required: [4, flag], schema: [10, schema] }),
  ),
);
const operation = record(
  {
    tags: [1, each(text)],
    description: [3, text],
    operationId: [5, text],
    parameters: [6, parameters],
    requestBody: [7, within(1, record({ content: [2, content], required: [3, flag] }))],
    responses: [8, map(2, within(1, record({ description: [1, text], content: [3, content] })))],
  },
  13,
);
const documentFields: Fields = {
  openapi: [1, text],
  info: [2, record({ title: [1, text], version: [6, text] })],
  paths: [4, map(1, record({ ...methodFields(4, operation), parameters: [13, parameters] }))],
  components: [5, record({ schemas: [1, map(1, schema)] })],
};

/** As the message `openapi.v3.Document` of gnostic's OpenAPIv3.proto. */
export function encodeGnosticDocumentV3(document: OpenApiV3): Uint8Array {
  const writer = new MessageWriter();
  writeFields(writer, documentFields, document as never);
  return writer.finish();
}
