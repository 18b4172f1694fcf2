import { expect, it } from '@jest/globals';
import { parseImageReference } from '@orrery/cri';
import * as fc from 'fast-check';
import { nameProblem } from './image-name.ts';
import { isInScope, loginsFor, loginsOfSecret } from './registry-logins.ts';

const base64 = (text: string) => Buffer.from(text).toString('base64');
const secretOf = (text: string) => ({
  type: 'kubernetes.io/dockerconfigjson',
  data: { '.dockerconfigjson': base64(text) },
});

it.each([
  ['https://index.docker.io/v1/', 'busybox', true],
  ['https://index.docker.io/v1/', 'other.test/busybox', false],
  ['*.reg.test', 'eu.reg.test/app', true],
  ['*.reg.test', 'a.b.reg.test/app', false],
  ['e*-*x.test', 'eu-box.test/app', true],
  ['ab*b.test', 'ab.test/app', false],
  ['reg.test', 'reg.test.other.test/app', false],
  ['reg.test', 'reg.test:5000/app', false],
  ['reg.test:5000/team', 'reg.test:5000/team/app', true],
  ['reg.test/team', 'reg.test/app', false],
])('a login for %s is sent for %s: %s', (scope, image, expected) => {
  expect(isInScope(scope, parseImageReference(image))).toBe(expected);
});

it('tries the most exact login of a secret first', () => {
  const auths = { 'reg.test': { username: 'all', password: 'a' }, 'reg.test/team': { auth: base64('team:b:c') } };
  expect(
    loginsFor(loginsOfSecret(secretOf(JSON.stringify({ auths }))), parseImageReference('reg.test/team/app')),
  ).toMatchObject([
    { username: 'team', password: 'b:c' },
    { username: 'all', password: 'a' },
  ]);
});

it('finds no login in a secret that holds something else', async () => {
  const texts = fc.oneof(
    fc.string(),
    fc.json(),
    fc.json().map((auths) => `{"auths":${auths}}`),
  );
  await fc.assert(
    fc.property(texts, (text) => loginsOfSecret(secretOf(text)).length === 0),
    { seed: 1, numRuns: 300 },
  );
});

it.each([
  ['Busybox', /must be lowercase$/],
  ['a::1', /invalid reference format$/],
  ['a.test?x/b', /invalid reference format$/],
])('says why %s is no image', (image, why) => {
  expect(nameProblem(image)).toMatch(why);
});
