import { expect, it } from '@jest/globals';
import { type FieldType, ResourceTable } from '@orrery/api';
import { Dice } from '../../run/dice.ts';
import { Plan } from './plan.ts';
import { readSamples, release } from './samples.ts';

const samples = readSamples();
const writable = ResourceTable.builtIn(release)
  .all()
  .filter(({ version, verbs }) => /^v\d+$/.test(version) && verbs.includes('create'));

it('has a sample of every writable kind that is served by default', () => {
  const sampled = new Set(samples.map(({ resource }) => resource.typeName));
  expect(writable.map(({ typeName }) => typeName).filter((name) => !sampled.has(name))).toEqual([]);
});

it('makes a mistake in every field of their types', () => {
  const plan = new Plan(samples);
  const hit = new Set(samples.flatMap((sample) => plan.targets(sample, 1, new Dice(sample.title))).map(({ id }) => id));
  const typeNames = new Set(writable.map(({ typeName }) => typeName));
  const missed: string[] = [];
  for (const typeName of typeNames) {
    for (const { name, type } of release.types.get(typeName).fields.values()) {
      if (!hit.has(`${typeName}.${name}`)) missed.push(`${typeName}.${name}`);
      typeNames.add(objectTypeIn(type) ?? typeName);
    }
  }
  expect(typeNames).toContain('api.core.v1.HTTPHeader');
  expect(missed).toEqual([]);
});

function objectTypeIn(type: FieldType): string | undefined {
  if (type.kind === 'list') return objectTypeIn(type.items);
  if (type.kind === 'map') return objectTypeIn(type.values);
  return type.kind === 'object' ? type.typeName : undefined;
}
