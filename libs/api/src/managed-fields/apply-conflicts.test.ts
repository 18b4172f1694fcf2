import { expect, it } from '@jest/globals';
import { ApplyConflictsError } from './apply-conflicts.ts';
import { FieldSet } from './field-set.ts';

it('reports the same conflicts, whether given one by one or as a set', () => {
  const manager = { manager: 'a', operation: 'Apply', apiVersion: 'v1', subresource: '' } as const;
  const paths = [['f:x'], ['f:y']];
  const conflicts = paths.map((path) => ({ manager, path }));
  const single = new ApplyConflictsError(conflicts);
  const asSet = new ApplyConflictsError([{ manager, fields: FieldSet.of(...paths) }]);
  expect([single.conflicts, asSet.conflicts]).toEqual([conflicts, conflicts]);
  expect(single.toApiError().status).toEqual(asSet.toApiError().status);
});
