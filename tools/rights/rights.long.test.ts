import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from '@jest/globals';
import { type AskedRequest, askedRequests } from './asked-requests.ts';
import { isRefused, resourceName, rightsPage } from './rights-page.ts';
import { unusedRights } from './unused-rights.ts';

let asked: AskedRequest[];
beforeAll(async () => {
  asked = await askedRequests();
});

it('refuses nothing that one of our services asks for', () => {
  const refused = asked.filter(isRefused).map((request) => {
    const { cluster, user, verb } = request;
    return `${cluster}: ${user} ${verb} ${resourceName(request)}`;
  });
  expect([...new Set(refused)].sort()).toEqual([]);
});

it('has nobody of ours among the masters but the launcher and the API server', () => {
  const masters = asked.filter(({ groups }) => groups.includes('system:masters')).map(({ user }) => user);
  const others = masters.filter((user) => !['system:admin', 'system:apiserver'].includes(user));
  expect([masters.length > 0, others]).toEqual([true, []]);
});

it('gives services that upstream does not have no right that they do not use', () => {
  expect(unusedRights(asked)).toEqual([]);
});

it('finds docs/reference/rbac-permissions.md as the audit log has it; `npm run rights` writes it anew', () => {
  expect(readFileSync(join(import.meta.dirname, '../../docs/reference/rbac-permissions.md'), 'utf8')).toBe(
    rightsPage(asked),
  );
});
