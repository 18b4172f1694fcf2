import {
  type Bus,
  BusClosedError,
  type CatchUpBatch,
  type LogEntry,
  type LogPosition,
  type Subjects,
  type Subscription,
  serveCatchUp,
  subjectMatches,
} from '@orrery/bus';
import type { Logger } from '@orrery/runtime';
import { registryEntry } from '../event/registry-entry.ts';
import type { RevisionSource } from '../source/revision-source.ts';

export interface RegistryCatchUpParts {
  readonly bus: Bus;
  readonly subjects: Subjects;
  readonly source: Pick<RevisionSource, 'revision' | 'changesAt'>;
  readonly logger: Logger;
  /** Only the registry log's writer responds. */
  readonly leads: () => boolean;
}

/** A batch ends after so many revisions, or with the entry that exceeds so many bytes. */
const REVISIONS_MAX = 2_048;
const BYTES_MAX = 1024 * 1024;
/** Subjects of the newest revisions are cached: each node's consumers request the same revisions, and almost none of them matches. */
const CACHED_SUBJECTS_MAX = 8_192;

/** Serves the registry log straight from its source, to consumers that check whether JetStream has delivered everything. */
export class RegistryCatchUp {
  private serving: Promise<Subscription | undefined> | undefined;
  private isStopped = false;
  /** By revision, modulo the length. */
  private cachedSubjects: ({ readonly revision: number; readonly subject: string } | undefined)[] = [];

  constructor(private readonly parts: RegistryCatchUpParts) {}

  /** The leadership may have changed. */
  wake(): void {
    if (!this.isStopped && this.parts.leads()) this.serving ??= this.serve();
    else this.withdraw();
  }

  stop(): void {
    this.isStopped = true;
    this.withdraw();
  }

  /** An entry has been made anyway: a consumer whose filter does not match it then costs no second one. */
  noteEntry({ position: revision, subject }: LogEntry): void {
    if (this.cachedSubjects.length === 0) this.cachedSubjects = Array.from({ length: CACHED_SUBJECTS_MAX });
    this.cachedSubjects[revision % CACHED_SUBJECTS_MAX] = { revision, subject };
  }

  read(after: LogPosition, filter: string): CatchUpBatch {
    const last = this.parts.source.revision;
    const end = Math.min(last, after + REVISIONS_MAX);
    const [literalPrefix = ''] = filter.split(/[*>]/, 1);
    const matches = (subject: string) => subject.startsWith(literalPrefix) && subjectMatches(filter, subject);
    const entries: LogEntry[] = [];
    let upTo = after;
    for (let bytes = 0; upTo < end && bytes < BYTES_MAX; upTo++) {
      const cached = this.cachedSubjects[(upTo + 1) % CACHED_SUBJECTS_MAX];
      if (cached?.revision === upTo + 1 && !matches(cached.subject)) continue;
      const entry = this.entryAt(upTo + 1);
      if (entry === undefined) break;
      if (!matches(entry.subject)) continue;
      entries.push(entry);
      bytes += entry.data.length;
    }
    return { entries, upTo, last };
  }

  private entryAt(revision: number): LogEntry | undefined {
    const { source, subjects } = this.parts;
    const changes = source.changesAt(revision);
    const entry = changes && registryEntry(revision, changes, subjects);
    if (entry) this.noteEntry(entry);
    return entry;
  }

  private async serve(): Promise<Subscription | undefined> {
    const { bus, subjects, logger } = this.parts;
    try {
      return await serveCatchUp(bus, subjects.registryLog(), (after, filter) => this.read(after, filter));
    } catch (error) {
      if (!(error instanceof BusClosedError)) logger.warn('consumers cannot catch up from here', { error });
      return undefined;
    }
  }

  private withdraw(): void {
    if (this.serving === undefined) return;
    void this.serving.then((subscription) => subscription?.stop());
    this.serving = undefined;
    this.cachedSubjects = [];
  }
}
