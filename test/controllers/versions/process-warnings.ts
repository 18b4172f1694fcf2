import { runInThisContext } from 'node:vm';
import { jest } from '@jest/globals';

/** Records process warnings until `jest.restoreAllMocks`. A test file's own `process` is a copy, which the bundled services do not use. */
export function recordWarnings() {
  return jest.spyOn(runInThisContext('process') as NodeJS.Process, 'emitWarning');
}
