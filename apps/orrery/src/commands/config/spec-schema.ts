import { fieldEntries, specApiVersions, specFields, specHeader } from '@orrery/cluster/basics';
import { clusterFlags } from '../../options/up-flags.ts';

/** The JSON Schema of a specification. A field has the description of its flag. */
export function specSchema(): object {
  const fields = fieldEntries.map(([field, { kind, flag }]) => {
    const description = `${clusterFlags[specFields[field].flag].about}\n(--${flag})`;
    return [field, { description, ...kind.schema }];
  });
  const header = { apiVersion: { enum: specApiVersions }, kind: { const: specHeader.kind } };
  return {
    $schema: 'http://json-schema.org/draft-07/schema#',
    title: 'Orrery cluster',
    type: 'object',
    required: Object.keys(specHeader),
    properties: { $schema: { type: 'string' }, ...header, ...Object.fromEntries(fields) },
    additionalProperties: false,
  };
}
