import { describe, expect, it } from '@jest/globals';
import type { ApiObject } from '@orrery/api';
import { SchemaRules } from '../rules/schema-rules.ts';
import type { Schema } from '../schema/schema-node.ts';
import { CustomResourceValidation } from './custom-resource-validation.ts';

function pausesOf(specSchema: object, spec: unknown): number {
  const schema = { type: 'object', properties: { spec: specSchema } } as Schema;
  const info = { group: 'example.com', version: 'v1', kind: 'Thing', namespaced: false };
  const validation = new CustomResourceValidation({
    info,
    schema,
    rules: () => SchemaRules.of(schema),
    scale: undefined,
  });
  const object = { apiVersion: 'example.com/v1', kind: 'Thing', metadata: { name: 'a' }, spec };
  return [...validation.validate(object as unknown as ApiObject)].length;
}

describe('the validation of a custom resource', () => {
  const numbers = { type: 'array', items: { type: 'integer' } };
  const rules = { 'x-kubernetes-validations': Array(5).fill({ rule: 'self.all(a, self.all(b, a == b))' }) };

  it('does not pause for a small object', () => {
    expect(pausesOf({ ...numbers, ...rules }, [1, 1])).toBe(0);
  });

  it('pauses every 5,000 values', () => {
    expect(pausesOf(numbers, Array(50_000).fill(1))).toBe(10);
  });

  it('pauses between costly rules', () => {
    expect(pausesOf({ ...numbers, ...rules }, Array(100).fill(1))).toBe(4);
  });

  it('pauses within one long match', () => {
    expect(pausesOf({ type: 'string', pattern: 'a{1000}b' }, 'a'.repeat(5_000))).toBeGreaterThan(8);
  });
});
