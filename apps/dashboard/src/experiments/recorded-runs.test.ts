import { expect, it } from '@jest/globals';
import { MemoryBroker, Subjects } from '@orrery/bus';
import { OperationJournal, Recording, RemoteOperationLog, recordOperation, respondToReport } from '@orrery/history';
import { Life, mortalHost, VirtualTime, virtualHost } from '@orrery/runtime';
import { recordedRuns } from './recorded-runs.ts';

it('a run is Running for as long as its process lives, and then Aborted', async () => {
  const time = new VirtualTime();
  const host = virtualHost({ seed: 1, time });
  const [bus, subjects, life] = [new MemoryBroker({ timers: time }).connect(), new Subjects('test'), new Life(time)];
  const journal = new OperationJournal({ writer: 'launcher', host, subjects, bus: () => bus, disk: () => host.disk });
  const request = async (_: string, query: Uint8Array) => (await respondToReport(query, journal)) as Uint8Array;
  const log = new RemoteOperationLog({ request }, subjects, host.logger, mortalHost(host, life));
  const history = new Recording(host, { bytesMax: 2 ** 20, ageMaxMs: 3_600_000 });
  const phasesAfter = async (duration: string) => {
    await time.advance(duration);
    return (await recordedRuns(history, { realNowMs: time.now() })).map(({ row }) => row.phase);
  };
  const entry = { kind: 'experiment', user: 'ada' } as const;

  await recordOperation(log, { ...entry, subject: 'short' }, async (amend) => amend({ verdict: 'Passed' }));
  expect(time.pendingTimers).toBe(0);
  void recordOperation(log, { ...entry, subject: 'long' }, () => time.sleep(3_600_000));
  expect(await phasesAfter('2m')).toEqual(['Passed', 'Running']);
  life.end();
  expect(await phasesAfter('31s')).toEqual(['Passed', 'Aborted']);
});
