import { expect, it } from '@jest/globals';
import * as fc from 'fast-check';
import { specProblem } from './certificate-spec.ts';
import { subjectOf } from './certificate-subject.ts';

it.each([
  [{ literalSubject: 'CN=admin,O=shop' }, undefined],
  [{ literalSubject: 'O=shop' }, 'must be set'],
  [{ literalSubject: 'admin' }, 'distinguished name'],
  [{ literalSubject: 'CN=a', commonName: 'a' }, 'cannot be combined'],
  [{ dnsNames: ['db'], renewBefore: '24h', renewBeforePercentage: 30 }, 'mutually exclusive'],
])('the Certificate %j has the problem %s', (spec, problem) => {
  expect(specProblem({ secretName: 'tls', ...spec })).toEqual(problem && expect.stringContaining(problem));
});

it('a literal subject keeps any escaped value, and reverses its attributes', async () => {
  const property = fc.property(fc.string({ minLength: 1, unit: 'grapheme' }), (value) => {
    const escaped = Buffer.from(value).toString('hex').replace(/../g, '\\$&');
    expect(subjectOf({ literalSubject: `CN=${escaped}, O=a\\,b` })?.map((one) => one.value)).toEqual(['a,b', value]);
    expect(() => subjectOf({ literalSubject: value })).not.toThrow();
  });
  await fc.assert(property, { seed: 1 });
});
