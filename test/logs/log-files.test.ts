import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from '@jest/globals';
import type { Pod } from '@orrery/api/objects';
import { SeededRandom, virtualHost } from '@orrery/runtime';
import { HostLogFiles } from '../../apps/log-collector/src/files/host-log-files.driver.ts';
import type { LogFile } from '../../apps/log-collector/src/files/log-files.ts';
import type { LogRecord } from '../../apps/log-collector/src/records/log-record.ts';
import { KnownPods } from '../../apps/log-collector/src/tailing/known-pods.ts';
import { Tails } from '../../apps/log-collector/src/tailing/tails.ts';
import { numbers, RotatedLog } from './rotated-log.fixture.ts';

const pod = { metadata: { namespace: 'shop', name: 'till', uid: 'u1', labels: { app: 'till' } } } as unknown as Pod;
const host = virtualHost({ seed: 1 });

let root: string;
let path: string;
let pods: KnownPods;
let tails: Tails;
let records: LogRecord[];
let gaps: number;
let calls: { list: number; stat: number; read: number };

/** Counts what reaches the file system. */
class CountedFiles extends HostLogFiles {
  override list(folder: string): Promise<string[]> {
    calls.list += 1;
    return super.list(folder);
  }

  override async open(name: string): Promise<LogFile | undefined> {
    const file = await super.open(name);
    return (
      file && {
        read(offset, length) {
          calls.read += 1;
          return file.read(offset, length);
        },
        sizeAt(at) {
          calls.stat += 1;
          return file.sizeAt(at);
        },
        close: () => file.close(),
      }
    );
  }
}

function newTails(): Tails {
  const files = { pods: new CountedFiles(join(root, 'pods')), services: new HostLogFiles(join(root, 'services')) };
  return new Tails({ nodeName: 'node-1', files, pods, multiline: false, host, onGap: () => gaps++ });
}

/** Twice: a rotated file gets a second look before it is left. */
async function collect(): Promise<string[]> {
  for (let round = 0; round < 2; round += 1) {
    await tails.discover();
    while (await tails.read(async (more) => void records.push(...more)));
  }
  return records.map(({ message }) => message);
}

async function restart(whileDown: () => void): Promise<void> {
  const states = JSON.parse(JSON.stringify(tails.states()));
  await tails.committed(states);
  await tails.close();
  whileDown();
  tails = newTails();
  tails.restore(states);
}

const removePodLogs = () => rmSync(dirname(dirname(path)), { recursive: true });
const removePins = () => rmSync(join(root, 'pods.pinned'), { recursive: true, force: true });

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'orrery-tails-'));
  path = join(root, 'pods/shop_till_u1/app/2.log');
  [records, gaps, pods] = [[], 0, new KnownPods()];
  calls = { list: 0, stat: 0, read: 0 };
  pods.observe(undefined, pod);
  pods.hasSynced = true;
  tails = newTails();
});
afterEach(async () => {
  await tails.close();
  rmSync(root, { recursive: true });
});

it.each([1, 2, 3, 4])(
  'reads each line once and in order through random rotations and restarts (seed %d)',
  async (seed) => {
    const random = new SeededRandom(seed);
    const log = new RotatedLog(path);
    const write = () => log.write(1 + random.integer(random.integer(8) === 0 ? 8_000 : 5));
    const rotateTwiceAtMost = () => {
      for (let count = random.integer(3); count > 0; count -= 1) {
        write();
        log.rotate();
      }
    };
    for (let step = 0; step < 20; step += 1) {
      write();
      if (random.integer(2) === 0) rotateTwiceAtMost();
      else
        await restart(() => {
          // As where hard links are not possible.
          if (seed % 2 === 0) removePins();
          rotateTwiceAtMost();
        });
      await collect();
    }
    expect(records).toHaveLength(log.written);
    expect(records.findIndex(({ message }, at) => message !== String(at + 1))).toBe(-1);
    expect([new Set(records.map(({ id }) => id)).size, gaps]).toEqual([log.written, 0]);
  },
);

it('reads what is written between the rename and the reopening', async () => {
  const log = new RotatedLog(path);
  log.write(1);
  await collect();
  log.rename();
  await collect();
  log.write(1);
  log.reopen();
  log.write(1);
  expect(await collect()).toEqual(numbers(3));
});

it('gives a line the same id after its file was compressed', async () => {
  const log = new RotatedLog(path);
  log.write(2);
  await collect();
  const first = records.splice(0);
  await tails.close();
  for (const _ of [1, 2]) {
    log.rotate();
    log.write(1);
  }
  tails = newTails();
  expect(await collect()).toEqual(numbers(4));
  expect(records.slice(0, 2)).toEqual(first);
});

it('keeps the rest of a file that is removed during downtime, and counts a gap where others may be missing', async () => {
  const log = new RotatedLog(path);
  log.write(1);
  await collect();
  await restart(() => {
    for (const _ of [2, 3, 4]) {
      log.write(1);
      log.rotate(0);
    }
  });
  expect([await collect(), gaps]).toEqual([['1', '2', '4'], 1]);
});

it('reads the last lines of a pod that was deleted during downtime, with its labels, and then releases the file', async () => {
  const log = new RotatedLog(path);
  log.write(1);
  await collect();
  await restart(() => {
    log.write(1);
    removePodLogs();
    pods = new KnownPods();
  });
  expect(await collect()).toEqual(numbers(2));
  const source = { node: 'node-1', namespace: 'shop', pod: 'till', podUid: 'u1', container: 'app', restartCount: 2 };
  expect(records[1]?.source).toEqual({ ...source, labels: { app: 'till' } });
  await tails.committed(tails.states());
  expect([tails.size, readdirSync(join(root, 'pods.pinned'))]).toEqual([0, []]);
});

it('reads a pod that is deleted right after it was found, up to an unfinished line', async () => {
  const log = new RotatedLog(path);
  await tails.discover();
  log.write(1);
  appendFileSync(path, '2026-01-02T03:04:06Z stdout P unfinished');
  removePodLogs();
  pods.observe(pod, undefined);
  expect(await collect()).toEqual(['1', 'unfinished']);
  expect(records[1]?.source.labels).toEqual({ app: 'till' });
});

it('waits for the labels of an unknown pod, but not forever', async () => {
  new RotatedLog(join(root, 'pods/shop_other_u2/app/0.log')).write(1);
  expect(await collect()).toEqual([]);
  await host.time.advance('5s');
  expect(await collect()).toEqual(['1']);
});

it("follows a symlink through Docker's own rotation", async () => {
  const target = join(root, 'id-json.log');
  const write = (n: number) =>
    appendFileSync(target, `{"log":"${n}\\n","stream":"stdout","time":"2026-01-02T03:04:0${n}Z"}\n`);
  mkdirSync(dirname(path), { recursive: true });
  symlinkSync(target, path);
  write(1);
  await collect();
  write(2);
  renameSync(target, `${target}.2`);
  write(3);
  renameSync(target, `${target}.1`);
  write(4);
  expect(await collect()).toEqual(numbers(4));
});

it('reads the logs of services, after truncation too, and splits an endless line between characters', async () => {
  const file = join(root, 'services/nats.log');
  mkdirSync(dirname(file));
  const long = `x${'€'.repeat(100_000)}`;
  writeFileSync(file, `${long}\n`);
  expect((await collect()).join('') === long).toBe(true);
  writeFileSync(file, '{"unit":"dns-1"}\nplain\n');
  await collect();
  expect(records.slice(-2).map(({ source }) => source.service)).toEqual(['dns-1', 'nats']);
});

describe('a silent container [needs linux]', () => {
  const running = (restartCount: number) =>
    ({ ...pod, status: { containerStatuses: [{ name: 'app', restartCount, state: { running: {} } }] } }) as Pod;

  /** Lets the collector go over from polling to watching, and checks that it then leaves the files alone. */
  async function fallSilent(): Promise<void> {
    for (let round = 0; round < 6; round += 1) await collect();
    const before = { ...calls };
    for (let round = 0; round < 20; round += 1) {
      pods.observe(pod, running(2));
      await collect();
    }
    expect(calls).toEqual(before);
  }

  it('costs one scan while it has no log, and its first line is found at once', async () => {
    mkdirSync(dirname(path), { recursive: true });
    await fallSilent();
    expect(calls).toEqual({ list: 3, stat: 0, read: 0 });
    new RotatedLog(path).write(1);
    expect([await collect(), calls.read]).toEqual([numbers(1), 1]);
  });

  it('is noticed when it writes, is rotated, restarts and is deleted', async () => {
    const log = new RotatedLog(path);
    await fallSilent();
    expect(calls.read).toBe(0);
    log.write(1);
    expect(await collect()).toEqual(numbers(1));
    await fallSilent();
    log.rotate();
    log.write(1);
    expect(await collect()).toEqual(numbers(2));
    await fallSilent();
    const next = new RotatedLog(join(dirname(path), '3.log'));
    next.written = 2;
    next.write(1);
    pods.observe(pod, running(3));
    expect(await collect()).toEqual(numbers(3));
    await fallSilent();
    next.write(1);
    removePodLogs();
    expect([await collect(), tails.size]).toEqual([numbers(4), 0]);
  });

  it('is noticed when it writes to the target of a symlink', async () => {
    const log = new RotatedLog(join(root, 'docker/id.log'));
    mkdirSync(dirname(path), { recursive: true });
    symlinkSync(log.path, path);
    await fallSilent();
    log.write(1);
    expect(await collect()).toEqual(numbers(1));
  });

  it("is noticed when another one has filled inotify's queue", async () => {
    const [log, busy] = [new RotatedLog(path), new RotatedLog(join(root, 'pods/shop_till_u1/busy/0.log'))];
    await fallSilent();
    // Each write is one event for the file and one for its directory.
    for (let count = 0; count < 8_200; count += 1) appendFileSync(busy.path, ' ');
    log.write(1);
    expect(await collect()).toEqual(numbers(1));
  });
});
