import { beforeAll, describe, expect, it } from '@jest/globals';
import { Subjects } from '@orrery/bus';
import { registryv1 } from '@orrery/proto';
import { DiskFullError, MemoryDisk, type Random, SeededRandom, virtualHost } from '@orrery/runtime';
import { changeOf, changesObject, type Event, eventOf, isDeletion, isSelected, keyOf, versionOf } from '../events.ts';
import { type History, HistoryError, type Selection } from '../history.ts';
import { RemoteHistory } from '../remote/remote-history.ts';
import { respondToQuery } from '../remote/respond-to-query.ts';
import { rangesOf } from '../spans.ts';
import { bytesOf, decodeFrame, encodeFrame, type FrameKind, frameHeaderBytes } from './frames.ts';
import { Recording, type Retention } from './recording.ts';
import { readRecordingFile, writeRecordingFile } from './recording-file.ts';

const stepMs = 100;
const forever = { bytesMax: 2 ** 40, ageMaxMs: 2 ** 40 };

/** A log of random writes. The event of revision `r` is `events[r]`, at `r * stepMs`. */
class Model {
  readonly events: Event[] = [0, 1].map((revision) => registryv1.Event.fromPartial({ revision }));

  constructor(private readonly random: Random) {}

  get revision(): number {
    return this.events.length - 1;
  }

  write(): void {
    const revision = this.events.length;
    const [ref, timeMs] = [this.ref(), revision * stepMs];
    const previous = this.events.findLast((event) => keyOf(event) === keyOf(ref));
    const type = !previous || isDeletion(previous) ? 'ADDED' : this.pick(['MODIFIED', 'MODIFIED', 'DELETED'] as const);
    const object = Buffer.from(JSON.stringify({ metadata: ref, noise: this.random.next() }));
    const cause = registryv1.Cause.fromPartial({ user: 'someone', triggers: [revision - 1] });
    const empty = registryv1.Event.fromPartial({ revision, commitTimeMs: timeMs });
    this.events.push(
      this.random.integer(10) === 0 ? empty : eventOf({ ...ref, revision, type, timeMs, object, cause }),
    );
  }

  stateAt(revision: number): Event[] {
    const written = this.events.slice(0, revision + 1).filter(changesObject);
    const latest = [...new Map(written.map((event) => [keyOf(event), event])).values()];
    return latest.filter((event) => !isDeletion(event)).sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
  }

  selection(): Selection {
    return Object.fromEntries(Object.entries(this.ref()).filter(() => this.random.integer(3) === 0));
  }

  private ref() {
    const [group, resource] = [this.pick(['', 'apps']), this.pick(['pods', 'nodes'])];
    return { group, resource, namespace: this.pick(['', 'shop']), name: this.pick(['a', 'b', 'ü']) };
  }

  private pick<T>(items: readonly T[]): T {
    return items[this.random.integer(items.length)] as T;
  }
}

/** Does what the recorder does, with the model as its log. */
class Recorder {
  readonly disk = new MemoryDisk();
  recording: Recording;

  constructor(
    private readonly model: Model,
    private readonly retention: Retention,
  ) {
    this.recording = this.create();
  }

  async catchUp(): Promise<void> {
    if (!this.recording.last) await this.checkpoint();
    for (const event of this.model.events.slice((this.recording.last?.revision ?? 0) + 1)) {
      if (this.recording.add(event)) await this.recording.maintain();
    }
  }

  checkpoint(): Promise<void> {
    const { revision } = this.model;
    return this.recording.checkpoint({ revision, timeMs: revision * stepMs }, [this.model.stateAt(revision)]);
  }

  reopen(): Promise<void> {
    this.recording = this.create();
    return this.recording.open();
  }

  private create(): Recording {
    const clock = { now: () => this.model.revision * stepMs, monotonic: () => 0 };
    return new Recording({ ...virtualHost({ seed: 1, disk: this.disk }), clock }, this.retention);
  }
}

async function expectModel(history: History, model: Model, random: Random): Promise<void> {
  const ranges = rangesOf(await history.span());
  for (const { first, last } of ranges) {
    const revision = first.revision + random.integer(last.revision - first.revision + 1);
    const selection = model.selection();
    const objects = model.stateAt(revision).filter((event) => isSelected(event, selection));
    expect(textOf(await history.objectsAt(revision, selection))).toBe(textOf(objects.map(versionOf)));
    const event = model.events[revision] as Event;
    if (revision === first.revision || !changesObject(event)) continue;
    expect(textOf(await history.changeAt(revision))).toBe(textOf(changeOf(event)));
    expect(await history.revisionAt(revision * stepMs + stepMs / 2)).toBe(revision);
  }
  const [after, upTo] = [random.integer(model.revision), random.integer(2 * model.revision)];
  const query = { ...model.selection(), after, upTo, limit: random.integer(40), newestFirst: random.integer(2) === 0 };
  const changes = ranges
    .flatMap(({ first, last }) => model.events.slice(first.revision + 1, last.revision + 1))
    .filter((event) => changesObject(event) && isSelected(event, query))
    .filter(({ revision }) => revision > after && revision <= upTo);
  if (query.newestFirst) changes.reverse();
  expect(textOf(await history.changes(query))).toBe(textOf(changes.slice(0, query.limit).map(changeOf)));
}

function textOf(value: unknown): string {
  return JSON.stringify(value, function (key, field) {
    return key === 'object' ? bytesOf(this.object).toString() : field;
  });
}

function overBus(history: History): History {
  return new RemoteHistory({ request: (_, data) => respondToQuery(data, async () => history) }, new Subjects('test'));
}

async function exported(history: History): Promise<Buffer> {
  const file = await new MemoryDisk().open('export');
  await writeRecordingFile(history, file);
  return Buffer.from(await file.read(0, file.size));
}

function opened(bytes: Uint8Array): Promise<History> {
  return readRecordingFile('file', { size: bytes.length, read: async (at, length) => bytes.subarray(at, at + length) });
}

async function recorded(writes: number, retention: Retention, model = new Model(new SeededRandom(1))) {
  const recorder = new Recorder(model, retention);
  await recorder.catchUp();
  for (let count = 1; count <= writes; count++) {
    model.write();
    await recorder.catchUp();
    if (count % 20 === 0) await recorder.recording.flush();
  }
  return recorder;
}

it.each([1, 2, 3, 4, 5, 6])(
  'equals the log through rotation, retention, gaps, crashes and a full disk: seed %d [1 of seeds]',
  async (seed) => {
    const random = new SeededRandom(seed);
    const model = new Model(random);
    const recorder = new Recorder(
      model,
      [
        { ...forever, bytesMax: 16_000 },
        { ...forever, ageMaxMs: 30_000 },
      ][seed % 2] ?? forever,
    );
    const { disk } = recorder;
    const steps = [
      () => recorder.recording.flush(),
      () => recorder.recording.maintain(),
      () => recorder.checkpoint(),
      async () => disk.fillUp(random.integer(1_500)),
      async () => disk.freeUp(),
      async () => disk.freeUp(),
      () => recorder.reopen(),
      () => {
        disk.crash({ tornTail: random });
        return recorder.reopen();
      },
    ];
    const unlessFull = (error: unknown) => expect(error).toBeInstanceOf(DiskFullError);
    for (let round = 0; round < 100; round++) {
      for (let writes = random.integer(15); writes > 0; writes--) model.write();
      await steps[random.integer(steps.length)]?.().catch(unlessFull);
      await recorder.catchUp().catch(unlessFull);
      if (recorder.recording.last) await expectModel(recorder.recording, model, random);
    }
    disk.freeUp();
    await recorder.catchUp();

    expect(recorder.recording.last?.revision).toBe(model.revision);
    const file = await opened(await exported(overBus(recorder.recording)));
    expect(await file.span()).toEqual(await recorder.recording.span());
    for (let round = 0; round < 10; round++) await expectModel(overBus(file), model, random);
  },
);

it('stays within its size, and keeps most of it', async () => {
  const { disk, recording } = await recorded(2_000, { ...forever, bytesMax: 30_000 });

  expect(disk.bytesUsed).toBeLessThan(30_000 * 1.1);
  expect(disk.bytesUsed).toBeGreaterThan(30_000 * 0.7);
  expect((await recording.span()).gaps).toEqual([]);
});

it('keeps its age, and at most an eighth more', async () => {
  const { first, last } = await (await recorded(1_000, { ...forever, ageMaxMs: 40_000 })).recording.span();

  expect(last.timeMs - first.timeMs).toBeGreaterThanOrEqual(40_000);
  expect(last.timeMs - first.timeMs).toBeLessThanOrEqual(45_000);
});

it('returns more changes over the bus than fit one response', async () => {
  const { recording } = await recorded(2_500, forever);

  for (const query of [{ limit: Number.POSITIVE_INFINITY }, { limit: 2_100, newestFirst: true }]) {
    expect(textOf(await overBus(recording).changes(query))).toBe(textOf(await recording.changes(query)));
  }
});

describe('the reader of an exported file', () => {
  let file: Buffer;
  let expected: string;
  const readAll = async (bytes: Uint8Array): Promise<string> => {
    const history = await opened(bytes);
    const { first, last } = await history.span();
    const states = [await history.objectsAt(first.revision), await history.objectsAt(last.revision)];
    return textOf([states, await history.changes({ limit: 1_000 }), await history.revisionAt(last.timeMs)]);
  };
  beforeAll(async () => {
    file = await exported((await recorded(60, forever)).recording);
    expected = await readAll(file);
  });

  it('rejects every truncation, and foreign files', async () => {
    for (let length = 20; length < file.length; length += 7) {
      await expect(opened(file.subarray(0, length))).rejects.toThrow('the recording file is damaged: it is truncated');
    }
    await expect(opened(Buffer.alloc(0))).rejects.toThrow('file is not an Orrery recording');
    await expect(opened(Buffer.from('apiVersion: v1\nkind: Pod\n'))).rejects.toThrow('file is not an Orrery recording');
    await expect(opened(Buffer.from('orrery recording v3\n…'))).rejects.toThrow('a recording of another release');
  });

  it('never returns other data after a bit flip', async () => {
    const random = new SeededRandom(1);
    for (let round = 0; round < 300; round++) {
      const [copy, at] = [Buffer.from(file), random.integer(file.length)];
      copy.writeUInt8(copy.readUInt8(at) ^ (1 << random.integer(8)), at);

      expect([expected, 'damaged']).toContain(await readAll(copy).catch((error: HistoryError) => error.reason));
    }
  });

  it('throws only HistoryError for random payloads with valid checksums', async () => {
    const random = new SeededRandom(2);
    const offsets: number[] = [];
    for (let at = file.indexOf('\n') + 1; at < file.length; at += frameHeaderBytes + file.readUInt32LE(at))
      offsets.push(at);
    for (let round = 0; round < 500; round++) {
      const [copy, at] = [Buffer.from(file), offsets[random.integer(offsets.length - 1)] as number];
      const { kind, payload } = decodeFrame(copy.subarray(at)) ?? { kind: 0, payload: Buffer.alloc(1) };
      for (let count = 0; count < 3; count++) payload[random.integer(payload.length)] = random.integer(256);
      encodeFrame(kind as FrameKind, payload).copy(copy, at);

      await readAll(copy).catch((error: unknown) => expect(error).toBeInstanceOf(HistoryError));
    }
  });
});
