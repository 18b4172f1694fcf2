import { BoundedMap, type Clock, type Milliseconds } from '@orrery/runtime';
import type { LogFiles } from '../files/log-files.ts';
import { parseContainerLine, parseServiceLine } from '../records/line-formats.ts';
import type { LogRecord, LogSource } from '../records/log-record.ts';
import { type AssemblerState, RecordAssembler } from '../records/record-assembler.ts';
import type { KnownPods, Labels } from './known-pods.ts';
import { type Position, RotatingLog } from './rotating-log.ts';

/** A tail in the checkpoint. */
export interface TailState {
  /** `NAMESPACE_POD_UID/CONTAINER/RESTARTS.log`, or a service's `NAME.log`. */
  readonly path: string;
  readonly position?: Position;
  readonly assembler?: AssemblerState;
  /** For a pod that is deleted while the collector is down. */
  readonly labels?: Labels | undefined;
}

export interface TailOptions {
  readonly nodeName: string;
  readonly files: LogFiles;
  readonly pods: KnownPods;
  readonly multiline: boolean;
  readonly clock: Clock;
  onGap(): void;
}

/** How long the log of a pod that the informer does not know waits for its labels. */
const labelsTimeout: Milliseconds = 5_000;
const servicesMax = 2_000;

/** The records of one run of a container, or of one file of Orrery's services. */
export class Tail {
  /** Its files have been removed: what is open is read to the end. */
  isGone = false;
  /** The pod's directory; empty for services. */
  readonly folder: string;
  private readonly path: string;
  private readonly log: RotatingLog;
  private readonly assembler: RecordAssembler;
  private readonly sources: BoundedMap<string | undefined, LogSource> = new BoundedMap(servicesMax);
  private labels: Labels | undefined;
  private readonly foundAt: Milliseconds;

  constructor(
    private readonly options: TailOptions,
    { path, position, assembler, labels }: TailState,
  ) {
    const { files, nodeName, multiline, onGap, clock } = options;
    this.path = path;
    this.folder = path.slice(0, Math.max(0, path.indexOf('/')));
    this.labels = labels;
    this.foundAt = clock.monotonic();
    this.log = new RotatingLog({ files, path, salt: `${nodeName}/${path}`, onGap }, position);
    const sourceOf = (service: string | undefined) => this.sources.get(service) ?? this.newSource(service);
    this.assembler = new RecordAssembler({ multiline, sourceOf }, assembler);
  }

  get state(): TailState {
    return { path: this.path, position: this.log.position, assembler: this.assembler.state, labels: this.labels };
  }

  isIdle(): boolean {
    return !this.isGone && !this.assembler.isWaiting && this.log.isIdle();
  }

  /** Whether the pod's labels are known, or will not be. */
  isReady(): boolean {
    const { pods, clock } = this.options;
    if (this.folder === '') return true;
    const labels = pods.labelsOf(this.folder) ?? this.labels;
    if (labels !== this.labels) this.sources.clear();
    if (labels === undefined && pods.hasSynced && clock.monotonic() - this.foundAt >= labelsTimeout) this.labels = {};
    else this.labels = labels;
    return this.labels !== undefined;
  }

  open(): Promise<void> {
    return this.log.open();
  }

  /** The records that the next chunk completes; `undefined` at the end of the log. */
  async read(isFinal: boolean): Promise<LogRecord[] | undefined> {
    const chunk = await this.log.read(isFinal);
    if (!chunk) return undefined;
    const now = this.options.clock.now();
    const parse = this.folder === '' ? parseServiceLine : parseContainerLine;
    const prefix = `${chunk.file}-`;
    let number = chunk.firstLine;
    for (const line of chunk.lines) this.assembler.add(parse(line), prefix + number++, now);
    this.assembler.expire(now);
    return this.assembler.take();
  }

  /** The records that have waited long enough for more lines, or `all`. */
  expire(all: boolean): LogRecord[] {
    this.assembler.expire(all ? Infinity : this.options.clock.now());
    return this.assembler.take();
  }

  close(): Promise<void> {
    return this.log.close();
  }

  private newSource(service: string | undefined): LogSource {
    const [, container = '', run = '0'] = this.path.split('/');
    const [namespace = '', pod = '', podUid = ''] = this.folder.split('_');
    const source = {
      node: this.options.nodeName,
      namespace,
      pod,
      podUid,
      container,
      restartCount: Number.parseInt(run, 10),
      labels: this.labels ?? {},
      ...(this.folder === '' && { service: service ?? this.path.replace(/\.log$/, '') }),
    };
    this.sources.set(service, source);
    return source;
  }
}
