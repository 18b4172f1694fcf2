/** @needs linux, go, etcd, kubectl, unshare, nsenter, ip, mount, hostname */
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, expect, it, jest } from '@jest/globals';
import { Explorer, operatorsDirectory, quorum, stepsOf } from './explorer.ts';

jest.setTimeout(1_200_000);

const user = new Explorer();
cpSync(join(operatorsDirectory, 'quorum/config'), join(user.home, 'config'), { recursive: true });
afterEach(() => expect(user.leftovers).toEqual([]));
afterAll(() => user.leave());

it('runs config/default with a Certificate and a local operand, and outlasts the loss of its node', async () => {
  await user.build(join(operatorsDirectory, 'quorum'), 'quorum');
  const file = { ...stepsOf(quorum, 'objects["Quorum default/db"].status.health == "healthy"'), nodes: 2 };
  const report = await user.report(
    file,
    '--run',
    'example.com/etcd=etcd',
    '--run',
    'mistyped=etcd',
    '--only',
    'lost-node',
    '--requeue-wait',
    '1s',
    '--jobs',
    '3',
    '--',
    './quorum',
  );
  expect(report).toMatchObject({ findings: [], faults: { 'lost-node': 1 }, exitCode: 0 });
  expect(report.stderr.match(/image of --run .*/g)).toEqual(['image of --run mistyped']);
});
