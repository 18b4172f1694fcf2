import { beforeEach, describe, expect, it } from '@jest/globals';
import { RevisionHistory } from '@orrery/service';
import type { StreamReplica } from '../../server/jet-stream-report.ts';
import { BrokerDiagnoser, type BrokerObservation, type Diagnosis } from './broker-diagnoser.ts';
import { BrokerRepairs, type Repair } from './broker-repairs.ts';

const names = ['nats-1', 'nats-2', 'nats-3'];
let now = 0;
const clock = { now: () => now, monotonic: () => now };
let revisions: RevisionHistory;
let diagnoser: BrokerDiagnoser;
let repairs: BrokerRepairs;
let diagnosis: Diagnosis;

beforeEach(() => {
  now = 0;
  revisions = new RevisionHistory(clock);
  diagnoser = new BrokerDiagnoser(clock, revisions);
  // The longest delays that jitter allows.
  repairs = new BrokerRepairs(names, { clock, random: { next: () => 1, integer: () => 0 } });
});

type Fault = Partial<BrokerObservation> & { readonly at?: number; readonly isDown?: boolean };

/** Storage gains a revision each second and the servers follow, except as `faults` says, by their index. Returns the repairs by their second. */
function pass(seconds: number, faults: readonly Fault[] = [], isOneStarting = false): Map<number, Repair> {
  const made = new Map<number, Repair>();
  for (let second = 1; second <= seconds; second++) {
    now += 1_000;
    const revision = now / 1_000;
    const observed = names.flatMap((name, index) => {
      const { at = revision, isDown, ...fault } = faults[index] ?? {};
      const peers = names.filter((other) => other !== name);
      const replica: StreamReplica = { stream: 'log', lastSequence: at, leader: index === 2 ? 'self' : 'other', peers };
      const report = { isEnabled: true, hasMetaLeader: true, reservedBytes: 0, replicas: [replica] };
      return isDown ? [] : [{ name, processId: index + 1, report, storeFailure: undefined, hasRoom: true, ...fault }];
    });
    diagnosis = diagnoser.diagnose(observed, revision);
    const repair = repairs.next(diagnosis, isOneStarting);
    if (repair) made.set(second, repair);
  }
  return made;
}

const messages = () => names.map((name) => diagnosis.brokers.get(name)?.health.message);
const disabled = { report: { isEnabled: false, hasMetaLeader: false, reservedBytes: 0, replicas: [] } };
const full = { storeFailure: 'Critical write error: no space left on device', hasRoom: false };

describe('NATS servers', () => {
  it('are left alone while they follow storage, and one leads the log', () => {
    expect(pass(120).size).toBe(0);
    expect([...diagnosis.brokers.values()].map(({ health }) => health)).toMatchObject([
      { healthy: true, leader: false, revision: 120 },
      { healthy: true, leader: false, revision: 120 },
      { healthy: true, leader: true, revision: 120 },
    ]);
  });

  it('a frozen one is unhealthy at once, and restarted with its data after 30 s', () => {
    pass(1, [{ report: undefined }]);
    expect(messages()).toEqual(['does not answer', '', '']);
    expect(diagnosis.brokers.get('nats-1')?.health.reason).toBe('Unresponsive');
    expect([...pass(30, [{ report: undefined }])]).toMatchObject([[30, { brokers: ['nats-1'], discards: false }]]);
  });

  it("one that JetStream's leader has not added is restarted with its data after 10 s", () => {
    const report = { isEnabled: true, hasMetaLeader: true, reservedBytes: 0, metaSize: 2, replicas: [] };
    const faults = [{ report: { ...report, metaFollowerNames: ['nats-2'] } }, { report }, { report }];
    expect([...pass(11, faults)]).toMatchObject([[11, { brokers: ['nats-3'], discards: false }]]);
  });

  it('a stuck replica is unhealthy after 5 s, and rebuilt after 20 s', () => {
    pass(10);
    expect(pass(6, [{ at: 10 }]).size).toBe(0);
    expect(messages()).toEqual(['its replica of the registry log is 6 revisions behind', '', '']);
    expect([...pass(15, [{ at: 10 }])]).toMatchObject([[15, { brokers: ['nats-1'], discards: true }]]);
  });

  it('a replica that catches up slowly is not restarted', () => {
    pass(100);
    for (let at = 1; at < 20; at++) expect(pass(15, [{ at }]).size).toBe(0);
  });

  it('one with a write error is ended at once while the others can serve', () => {
    expect([...pass(1, [full])]).toMatchObject([[1, { brokers: ['nats-1'], discards: true }]]);
    expect(messages()).toEqual(['the disk is full', '', '']);
    expect(diagnosis.brokers.get('nats-1')?.health.reason).toBe('DiskFull');
  });

  it('one that falls silent on a full disk is ended at once too', () => {
    expect(pass(5, [{ hasRoom: false }]).size).toBe(0);
    expect([...pass(1, [{ report: undefined }])]).toMatchObject([[1, { brokers: ['nats-1'], discards: true }]]);
  });

  it('keep running while all disks are full, and are rebuilt in turn once there is room', () => {
    expect(pass(60, [full, full, full]).size).toBe(0);
    expect([...pass(3, [disabled, disabled, disabled]).values()]).toMatchObject([{ brokers: ['nats-1'] }]);
    expect([...pass(1, [{}, disabled, disabled]).values()]).toMatchObject([{ brokers: ['nats-2'] }]);
    expect(pass(60, [{}, { isDown: true }, disabled], true).size).toBe(0);
    expect([...pass(1, [{}, {}, disabled]).values()]).toMatchObject([{ brokers: ['nats-3'] }]);
  });

  it('one that a restart does not heal is restarted with capped exponential backoff', () => {
    expect([...pass(1_200, [disabled]).keys()]).toEqual([1, 5, 13, 29, 61, 125, 253, 509, 809, 1_109]);
  });

  it('are all rebuilt when the log is stuck on all of them, unless a majority is stopped', () => {
    pass(10);
    expect(pass(100, [{ isDown: true }, { isDown: true }, { at: 10 }]).size).toBe(0);
    const stuck = names.map(() => ({ at: 10 }));
    expect([...pass(46, stuck)]).toMatchObject([[46, { brokers: names, discards: true }]]);
  });
});
