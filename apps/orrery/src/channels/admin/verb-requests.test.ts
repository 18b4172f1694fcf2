import { expect, it } from '@jest/globals';
import { AdminError, failureOf, pathOf, tooOldMessage, UnknownVerbError } from './verb-requests.ts';

it('sends the paths that released launchers serve', () => {
  expect(pathOf(['status'])).toBe('/status');
  expect(pathOf(['log-level', 'scheduler-1', 'debug'])).toBe('/log-level/scheduler-1/debug');
  expect(pathOf(['backup', '/a b/c'])).toBe('/backup/%2Fa%20b%2Fc');
  expect(pathOf(['dashboard', undefined])).toBe('/dashboard/');
  expect(pathOf(['servers', { kind: 'report' }])).toBe('/servers/%7B%22kind%22%3A%22report%22%7D');
});

it('tells an unknown verb from a failure, and from a launcher that is too old', () => {
  expect(failureOf(['now'], 404, 'anything')).toBeInstanceOf(UnknownVerbError);
  expect(failureOf(['now'], 500, 'there is no /now here').message).toBe(tooOldMessage);
  const failure = failureOf(['now'], 500, 'the cluster has not been started');
  expect(failure).toEqual(new AdminError('the cluster has not been started'));
});

it('does not repeat the arguments of an unknown verb, which may have credentials', () => {
  const request = ['mappings', { unmap: 'secret' }] as const;
  expect(failureOf(request, 500, `there is no ${pathOf(request)} here`).message).not.toContain('secret');
});
