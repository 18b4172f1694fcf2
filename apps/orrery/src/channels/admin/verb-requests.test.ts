import { expect, it } from '@jest/globals';
import { AdminError, failureOf, ifUnknown, pathOf, UnknownVerbError } from './verb-requests.ts';

it('sends the paths that released launchers serve', () => {
  expect(pathOf(['status'])).toBe('/status');
  expect(pathOf(['log-level', 'scheduler-1', 'debug'])).toBe('/log-level/scheduler-1/debug');
  expect(pathOf(['backup', '/a b/c'])).toBe('/backup/%2Fa%20b%2Fc');
  expect(pathOf(['dashboard', undefined])).toBe('/dashboard/');
  expect(pathOf(['servers', { kind: 'report' }])).toBe('/servers/%7B%22kind%22%3A%22report%22%7D');
});

it('tells an unknown verb from a failure, also for a launcher that sends both with status 500', () => {
  expect(failureOf(['now'], 404, 'anything')).toBeInstanceOf(UnknownVerbError);
  expect(failureOf(['now'], 500, 'there is no /now here')).toBeInstanceOf(UnknownVerbError);
  const failure = failureOf(['now'], 500, 'the cluster has not been started');
  expect(failure).toEqual(new AdminError('the cluster has not been started'));
  expect(() => ifUnknown(0)(failure)).toThrow(failure);
});

it('does not repeat the arguments of an unknown verb, which may have credentials', () => {
  const request = ['mappings', { unmap: 'secret' }] as const;
  expect(failureOf(request, 500, `there is no ${pathOf(request)} here`).message).not.toContain('secret');
});
