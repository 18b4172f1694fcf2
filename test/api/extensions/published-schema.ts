import { expect } from '@jest/globals';
import { type Endpoint, exchange } from '../../support/https-exchange.ts';
import type { ReadObject } from '../../support/test-namespace.ts';
import type { TestDefinition } from './test-definition.ts';

const text = (description: string) => ({ description, type: 'string' });
const listOf = (description: string, properties: object, more: object = {}) => ({
  description,
  type: 'array',
  items: { type: 'object', properties, ...more },
});

export const albumSchema = {
  description: 'A recorded album',
  type: 'object',
  properties: {
    spec: {
      type: 'object',
      description: 'What to record',
      properties: {
        tracks: listOf(
          'The running order.',
          {
            name: text('As printed on the sleeve.'),
            key: text('Its musical key.'),
            tempo: { ...text('How fast it is played.'), enum: ['Slow', 'Medium', 'Fast'] },
            guests: { description: 'Visiting musicians.', items: { type: 'string' }, type: 'array' },
          },
          { required: ['name'] },
        ),
      },
    },
    status: {
      description: 'Progress in the studio',
      type: 'object',
      properties: {
        tracks: listOf('What has been played.', {
          name: text('As printed on the sleeve.'),
          mixed: { description: 'True after the final mix.', type: 'boolean' },
          channels: { ...text('The layout of the mix.'), pattern: 'mono|stereo' },
        }),
      },
    },
  },
};

const status = {
  description: 'Progress on stage',
  type: 'object',
  properties: {
    tracks: { description: 'What has been played.', type: 'array', items: { type: 'object' } },
  },
};
const spec = {
  description: 'What is booked',
  type: 'object',
  properties: { venue: { description: 'Where it takes place.', type: 'object' } },
};
const unknownFields = { 'x-kubernetes-preserve-unknown-fields': true };

export const concertSchema = {
  description: 'A live concert',
  type: 'object',
  properties: { spec, status },
};

export const preserveRootSchema = {
  ...concertSchema,
  description: 'A festival, with any other fields',
  ...unknownFields,
};

export const preserveNestedSchema = {
  description: 'A tour, with a free-form spec',
  type: 'object',
  properties: { spec: { ...spec, ...unknownFields }, status },
};

/** The schema of a version in `/openapi/v2`, without what the API server adds to every one; `undefined` where there is none. */
export async function publishedSchema(
  cluster: Endpoint,
  { created, kind }: TestDefinition,
  version: string,
): Promise<ReadObject> {
  const { status, text } = await exchange(cluster, '/openapi/v2');
  expect(status).toBe(200);
  const reversed = created.spec.group.split('.').reverse().join('.');
  const definition = JSON.parse(text).definitions[`${reversed}.${version}.${kind}`];
  if (definition === undefined) return undefined;
  const { 'x-kubernetes-group-version-kind': _, 'x-kubernetes-selectable-fields': __, ...schema } = definition;
  const { apiVersion, kind: ___, metadata, ...properties } = schema.properties ?? {};
  const { properties: ____, ...rest } = schema;
  return Object.keys(properties).length === 0 ? rest : { ...rest, properties };
}
