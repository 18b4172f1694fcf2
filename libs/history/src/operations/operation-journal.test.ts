import { expect, it } from '@jest/globals';
import { MemoryBroker, Subjects } from '@orrery/bus';
import { virtualHost } from '@orrery/runtime';
import { recordOperation, versionAt } from '../operation.ts';
import { OperationFiles } from './operation-files.ts';
import { OperationJournal } from './operation-journal.ts';

function journalOn(host = virtualHost({ seed: 1 })) {
  const bus = new MemoryBroker({ timers: host.timers }).connect();
  const parts = { host, subjects: new Subjects('test'), bus: () => bus, disk: () => host.disk };
  return {
    host,
    journal: new OperationJournal({ ...parts, writer: 'launcher' }),
    files: new OperationFiles(host.disk),
  };
}

it('has an operation on disk before its work begins, and adds why it failed', async () => {
  const { journal, files } = journalOn();
  const failing = recordOperation(journal, { kind: 'restore', user: 'ada' }, async () => {
    expect((await files.list()).map(({ user, end }) => [user, end])).toEqual([['ada', undefined]]);
    throw new Error('no API server responds');
  });

  await expect(failing).rejects.toThrow('no API server responds');
  expect(await files.list()).toMatchObject([{ error: 'no API server responds', end: expect.anything() }]);
});

it('keeps the newest of each kind, in order across a restart', async () => {
  const { host, journal, files } = journalOn();
  await journal.report({ kind: 'upgrade', user: 'ada', versions: { from: '1.33', to: '1.38' }, isOver: true });
  const restarted = journalOn(host).journal;
  for (let count = 1; count <= 502; count++)
    await restarted.report({ kind: 'advance', user: 'ada', subject: `${count}s`, isOver: true });

  const kept = await files.list();
  expect([kept.length, kept[1]?.subject]).toEqual([501, '3s']);
  expect([versionAt(kept, 0), versionAt(kept, 1)]).toEqual(['1.33', '1.38']);
});

it('takes no path for an id, and skips a damaged file', async () => {
  const { host, journal, files } = journalOn();
  await host.disk.writeFile('operations-v1/0000000001-launcher-pause', Buffer.from('{"id":'));

  expect(await journal.report({ id: '../other', kind: 'pause', user: 'ada', isOver: true })).toBeUndefined();
  expect(await files.list()).toEqual([]);
});
