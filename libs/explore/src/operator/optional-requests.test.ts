import { expect, it } from '@jest/globals';
import { isOptionalRequest } from './optional-requests.ts';

it.each([
  ['kubectl/v1.36.0', 'get', 'namespaces', true],
  ['kubectl/v1.36.0', 'create', 'namespaces', false],
  ['kubectl/v1.36.0', 'get', 'secrets', false],
  ['manager/v0.0.0', 'get', 'namespaces', false],
])('%s can do without %s %s: %s', (agent, verb, resource, isOptional) => {
  expect(isOptionalRequest({ verb, resource }, agent)).toBe(isOptional);
});
