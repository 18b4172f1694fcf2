import { ApiError } from '@orrery/api';
import type { Host, MemoryGauge, Milliseconds } from '@orrery/runtime';

const mib = 2 ** 20;
/** Memory is looked at after so much growth. Each write counts with its indexes. */
const checkAfterBytes = mib;
const overheadBytes = 4_096;
/** Above this share of the heap, garbage is collected to see what is live. */
const heapDoubtShare = 0.8;
/** The rest is for the requests that delete objects, and for the next start. */
const heapLiveShareMax = 0.65;
/** A smaller cluster is not the reason why its host is short of memory. */
const storedBytesMin = 64 * mib;
const hostReserveBytes = 256 * mib;
/** While objects are deleted, storage, the registry log and the caches keep a further copy of each. */
const deletionFactor = 2;
/** While writes are refused, memory is looked at this rarely, and a collection takes at most a tenth of the time. */
const recheckMin: Milliseconds = 1_000;
const recheckPerPause = 10;

/** Refuses further objects while there is still enough memory to delete some. */
export class MemoryLimit {
  private grownBytes = 0;
  private refusal: { readonly message: string; readonly until: Milliseconds } | undefined;

  constructor(
    private readonly storedBytes: () => number,
    private readonly host: Pick<Host, 'clock' | 'real' | 'memory' | 'logger'>,
  ) {}

  /** Throws the `ApiError` for a write that would add `bytes` to the cluster. */
  admit(bytes: number): void {
    const { memory } = this.host;
    this.grownBytes += bytes + overheadBytes;
    if (memory && (this.refusal ? this.now() >= this.refusal.until : this.grownBytes >= checkAfterBytes))
      this.check(memory);
    if (this.refusal === undefined) return;
    const status = { status: 'Failure', code: 507, message: this.refusal.message } as const;
    throw new ApiError({ kind: 'Status', apiVersion: 'v1', metadata: {}, ...status });
  }

  private check(memory: MemoryGauge): void {
    const begunAt = this.now();
    const message = this.heapProblem(memory) ?? this.hostProblem(memory);
    if (message && !this.refusal) this.host.logger.warn('refusing new objects', { reason: message });
    if (!message && this.refusal) this.host.logger.info('accepting new objects again');
    const until = this.now() + Math.max(recheckMin, recheckPerPause * (this.now() - begunAt));
    this.refusal = message === undefined ? undefined : { message, until };
    this.grownBytes = 0;
  }

  private heapProblem(memory: MemoryGauge): string | undefined {
    const { usedBytes, limitBytes } = memory.heap();
    if (usedBytes <= limitBytes * (this.refusal ? heapLiveShareMax : heapDoubtShare)) return undefined;
    memory.collect();
    const liveBytes = memory.heap().usedBytes;
    if (liveBytes <= limitBytes * heapLiveShareMax) return undefined;
    const larger = `NODE_OPTIONS=--max-old-space-size=${2 * inMib(limitBytes)}`;
    return `the cluster is nearly out of memory: it uses ${inMib(liveBytes)} of the ${inMib(limitBytes)} MiB of its heap. Delete objects, or restart it with ${larger}`;
  }

  private hostProblem(memory: MemoryGauge): string | undefined {
    const stored = this.storedBytes();
    if (stored < storedBytesMin) return undefined;
    const [available, needed] = [memory.availableBytes(), hostReserveBytes + deletionFactor * stored];
    if (available >= needed) return undefined;
    return `the cluster is nearly out of memory: ${inMib(available)} MiB are available, and its ${inMib(stored)} MiB of objects need ${inMib(needed)} in reserve. Delete objects, or give the API server's host or container more memory`;
  }

  private now(): Milliseconds {
    return (this.host.real ?? this.host).clock.monotonic();
  }
}

function inMib(bytes: number): number {
  return Math.round(bytes / mib);
}
