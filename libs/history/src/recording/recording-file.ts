import { registryv1 } from '@orrery/proto';
import { EnvMask } from '../env-mask.ts';
import { type Event, eventOf } from '../events.ts';
import { type Change, type History, HistoryError, type Moment, type ObjectVersion, type Span } from '../history.ts';
import { isSecret, maskSecrets, objectOf } from '../mask-secrets.ts';
import { type Range, rangesOf, spanOf } from '../spans.ts';
import { type ByteSource, damaged, encodeFrame, FrameKind, frameHeaderBytes, readPayload } from './frames.ts';
import { encodeOperations, noOperations, readOperations } from './operations-frame.ts';
import { readSummary, type Segment, sealedBytes } from './segment.ts';
import { SegmentHistory } from './segment-history.ts';
import { type SegmentFile, SegmentWriter, type State } from './segment-writer.ts';

/** An exported recording is this line, an `operations` frame if there are any, sealed segments, and an `end` frame. */
const format = 'orrery recording ';
const signature = Buffer.from(`${format}v1\n`);
/** Of a file with operations, which a release that knows only v1 would take for damaged. */
const operationsSignature = Buffer.from(`${format}v2\n`);
const pageSize = 2_000;
/** In place of a Secret that cannot be parsed. To readers it is encrypted. */
const maskedCiphertext = Buffer.from('k8s:enc:masked');

/** Reads the segments' summaries only. Throws `HistoryError` for a truncated or foreign file. */
export async function readRecordingFile(name: string, file: ByteSource & { readonly size: number }): Promise<History> {
  const head = Buffer.from(await file.read(0, signature.length));
  const hasOperations = head.equals(operationsSignature);
  if (!hasOperations && !head.equals(signature)) {
    const isNewer = head.length === signature.length && head.toString('latin1').startsWith(format);
    throw new HistoryError(
      'damaged',
      `${name} is ${isNewer ? 'a recording of another release' : 'not an Orrery recording'}`,
    );
  }
  let end = file.size - frameHeaderBytes;
  if (!(await readPayload(file, FrameKind.end, end, frameHeaderBytes))) throw damaged(name, 'it is truncated');
  const { source, requestLogs, bytes } = hasOperations
    ? await readOperations(name, file, signature.length)
    : noOperations;
  const segments: Segment[] = [];
  do {
    const summary = await readSummary(file, end);
    if (!summary || summary.last.revision > (segments.at(-1)?.first.revision ?? summary.last.revision)) {
      throw damaged(name, `no valid segment ends at byte ${end}`);
    }
    const start = end - sealedBytes(summary);
    const read = (offset: number, length: number) => file.read(start + offset, length);
    segments.push({ ...summary, name, open: async () => ({ read, close: async () => undefined }) });
    end = start;
  } while (end > signature.length + bytes);
  return new SegmentHistory(segments.reverse(), source, { list: async () => requestLogs });
}

export interface RecordingOptions {
  /** Saves the values of environment variables. Default: they are masked. */
  readonly keepEnv?: boolean | undefined;
}

/** Writes all of `history` to an empty file, with Secret values masked, and returns what the file covers. */
export async function writeRecordingFile(
  history: History,
  file: SegmentFile,
  { keepEnv }: RecordingOptions = {},
): Promise<Span> {
  const recorded = await history.operations();
  const span = await history.span();
  // After the span, so that the request logs cover its end.
  const operations = await encodeOperations(history, recorded);
  await file.append(operations ? Buffer.concat([operationsSignature, operations]) : signature);
  const output = new Export(history, file, keepEnv ? undefined : new EnvMask());
  for (const range of rangesOf(span)) await output.copy(range);
  return output.finish();
}

class Export {
  private writer: SegmentWriter | undefined;
  private readonly written: Range[] = [];

  constructor(
    private readonly history: History,
    private readonly file: SegmentFile,
    private readonly env: EnvMask | undefined,
  ) {}

  async copy({ first, last }: Range): Promise<void> {
    const objects = await this.history.objectsAt(first.revision);
    let writer = await this.startSegment(first, [objects.map((version) => masked(version, this.env))]);
    while (writer.last.revision < last.revision) {
      const after = writer.last.revision;
      const changes = await this.history.changes({ after, upTo: last.revision, limit: pageSize });
      // Changes that retention has removed meanwhile would look like revisions that changed nothing.
      const { first: oldest } = await this.history.span();
      if (oldest.revision > last.revision) return;
      if (oldest.revision > after) return this.copy({ first: oldest, last });
      for (const event of denseEvents(writer.last, changes, changes.length < pageSize ? last : undefined, this.env)) {
        if (writer.isFull) writer = await this.startSegment(writer.last, writer);
        writer.add(event);
        if (writer.hasFullBlock) await writer.flush();
      }
    }
  }

  async finish(): Promise<Span> {
    await this.seal();
    await this.file.append(encodeFrame(FrameKind.end));
    return spanOf(this.written);
  }

  private async startSegment(moment: Moment, objects: State): Promise<SegmentWriter> {
    await this.seal();
    this.writer = await SegmentWriter.create('export', this.file, moment, objects);
    return this.writer;
  }

  private async seal(): Promise<void> {
    if (this.writer) this.written.push(await this.writer.seal());
  }
}

/** One event for each revision behind `after`, up to `end` or the last change. Revisions that changed no object get the next known time. */
function* denseEvents(
  after: Moment,
  changes: readonly Change[],
  end: Moment | undefined,
  env: EnvMask | undefined,
): Generator<Event> {
  let revision = after.revision + 1;
  const empty = (commitTimeMs: number) => registryv1.Event.fromPartial({ revision, commitTimeMs });
  for (const change of changes) {
    for (; revision < change.revision; revision++) yield empty(change.timeMs);
    yield masked(change, env);
    revision++;
  }
  for (; end && revision <= end.revision; revision++) yield empty(end.timeMs);
}

function masked(version: ObjectVersion, env: EnvMask | undefined): Event {
  if (!isSecret(version)) {
    const object = env && objectOf(version);
    return eventOf(env?.apply(object) ? { ...version, object: Buffer.from(JSON.stringify(object)) } : version);
  }
  const secret = objectOf(version);
  const object = secret ? Buffer.from(JSON.stringify(maskSecrets(version, secret))) : maskedCiphertext;
  return eventOf({ ...version, object });
}
