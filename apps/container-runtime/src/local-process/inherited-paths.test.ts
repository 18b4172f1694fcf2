import { expect, it } from '@jest/globals';
import { needsShowing, pathsIn } from './inherited-paths.ts';

it.each([
  ['src:/tmp/a:/tmp/b', ['/tmp/a', '/tmp/b']],
  ['/tmp/my code', ['/tmp/my code', '/tmp/my']],
  ['--require /tmp/a.js --import=file:///tmp/b.js', ['/tmp/a.js', '/tmp/b.js']],
  ['-cp /tmp/lib/* -javaagent:/tmp/a.jar=debug', ['/tmp/a.jar=debug', '/tmp/lib/', '/tmp/a.jar']],
  ['https://example.com/tmp/a', []],
])('finds the paths in %s', (value, expected) => {
  expect(pathsIn(value)).toEqual(expected);
});

it.each([
  ['/tmp/code', [], true],
  ['/var/cache/code', ['/var/cache/other'], true],
  ['/tmp/code', ['/tmp'], true],
  ['/opt/code', [], false],
  ['/run/secrets', ['/run/secrets/kubernetes.io/serviceaccount'], false],
  ['/var/certs/ca.crt', ['/var/certs'], false],
])('shows %s to a pod with volumes at %j: %s', (path, volumes, expected) => {
  expect(needsShowing(path, volumes)).toBe(expected);
});
