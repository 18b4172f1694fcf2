import { expect, it } from '@jest/globals';
import type { DeliveryOptions } from '@orrery/bus';
import { sweep, sweepTable } from '@orrery/chaos';
import { startCluster } from '@orrery/testing';
import { closingAfterEach } from '../../support/closing-after-each.ts';
import { boss, type JobClient, worker } from '../../support/job-services.ts';

const closing = closingAfterEach();

/** A job is `bad`, `hang`, or the seconds that it takes. */
async function start(jobs: readonly string[], delivery?: DeliveryOptions) {
  const started = Promise.withResolvers<JobClient>();
  const handle = async (job: string): Promise<void> => {
    if (job === 'bad') throw new Error('bad job');
    await (job === 'hang' ? new Promise(() => undefined) : host.timers.sleep(Number(job) * 1_000));
  };
  const cluster = await closing(
    startCluster({ moreServices: [boss(started.resolve), worker('clerk', handle, delivery)] }),
  );
  const { host, bus, subjects } = await cluster.connect('test');
  const [client, chaos] = [await started.promise, await cluster.chaos.connection()];
  const emit = (names: readonly string[]) =>
    Promise.all(names.map((name) => client.emitAsync('jobs.queued', { name })));
  await cluster.settle(emit(jobs));
  const firstRow = async () => {
    const { value: row } = await cluster.settle(sweep(chaos, { services: ['clerk'], duration: '2s' }).next());
    return { cells: sweepTable([row]).cells[0]?.slice(-3), reason: row.result.reason };
  };
  const erase = (sequence: number) => bus.streams?.deleteEvent({ cluster: subjects.cluster, name: 'jobs' }, sequence);
  return { cluster, chaos, emit, firstRow, erase, timers: host.timers };
}

it('a sweep does not pass a service whose handler hangs, and the survey names the event', async () => {
  const { cluster, chaos, firstRow } = await start(['hang', 'hang', '0']);
  expect(await firstRow()).toEqual({
    cells: ['no', 'yes', 'Inconclusive'],
    reason: expect.stringContaining('clerk has handled no event of jobs since the faults, with a backlog of 3'),
  });
  const survey = await cluster.settle(Promise.resolve(chaos.cluster.events?.()));
  expect(survey?.consumers[0]?.problems).toEqual([
    expect.stringMatching(/^clerk may be hung: .* jobs.queued #\d for 2m/),
  ]);
});

it('a sweep does not pass a service that fails on every event [long]', async () => {
  const { firstRow, emit, timers } = await start([]);
  const traffic = timers.every(1_000, () => void emit(['bad']).catch(() => undefined));
  const { reason } = await firstRow();
  traffic.cancel();
  expect(reason).toContain('its handler fails');
});

it.each([
  ['has only a poison event', ['0', 'bad'], {}],
  ['takes 45 seconds for each event', ['45', '45', '45'], {}],
  ['takes longer than the recovery, within its ack wait', ['150', '150', '150'], { ackWaitMs: 200_000 }],
])('a sweep passes a service that %s [1 of services]', async (_, jobs, delivery) => {
  const { firstRow } = await start(jobs, delivery);
  expect((await firstRow()).cells).toEqual(['no', 'no', 'Passed']);
});

it('an experiment fails for a lost event, but not for a backlog', async () => {
  const { cluster, erase, timers } = await start(['hang', '0', '0']);
  const run = () =>
    cluster.chaos.run({
      metadata: { name: 'events' },
      spec: {
        question: 'Are events kept?',
        faults: [{ kind: 'partition', service: 'scheduler', duration: '10s' }],
        probes: [{ kind: 'writes' }],
        recovery: '5s',
      },
    });
  expect(await run()).toMatchObject({ verdict: 'Passed', events: { lost: [] } });
  timers.after(5_000, () => void erase(2));
  expect(await run()).toMatchObject({
    verdict: 'Failed',
    reason: 'stored events were lost: the stream jobs lacks 1 of the events #1 to #3',
  });
});
