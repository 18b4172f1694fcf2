import { encodeMessage, storagev1 } from '@orrery/proto';
import type { StorageResult } from './storage-result.ts';

/** Answers remembered, and bytes of them; the oldest go first. */
const COUNT_MAX = 8_192;
const BYTES_MAX = 16 * 1024 * 1024;
/** What a remembered answer costs beside what it holds. */
const OVERHEAD_BYTES = 64;

/** Encoded: an answer that holds keys or values would hold on to the store's slabs. The others are a few bytes, which cost least as latin1 text. */
type Remembered = string | Uint8Array;

/** The answers of the last requests, so that a repeated request is answered and not applied again. Part of the replicated state. */
export class AnsweredRequests {
  readonly #answers = new Map<string, Remembered>();
  #bytes = 0;
  /** Kept between evictions: a new iterator would step over all slots that were emptied before. */
  #oldest: MapIterator<[string, Remembered]> | undefined;

  constructor(
    private readonly countMax = COUNT_MAX,
    private readonly bytesMax = BYTES_MAX,
  ) {}

  get bytes(): number {
    return this.#bytes;
  }

  get(requestId: string): StorageResult | undefined {
    const answer = this.#answers.get(requestId);
    return answer === undefined ? undefined : resultOf(answer);
  }

  /** A request without an id is not remembered. */
  remember(requestId: string, result: StorageResult): void {
    if (requestId === '') return;
    const encoded = encodeMessage(storagev1.Response, { header: undefined, result });
    const answer = holdsKeys(result) ? encoded : Buffer.from(encoded).toString('latin1');
    this.#answers.set(requestId, answer);
    this.#bytes += cost(requestId, answer);
    if (this.#answers.size < this.countMax) this.#oldest = undefined;
    while (this.#answers.size > this.countMax || this.#bytes > this.bytesMax) {
      this.#oldest ??= this.#answers.entries();
      const next = this.#oldest.next().value;
      if (next === undefined) break;
      const [id, oldest] = next;
      this.#answers.delete(id);
      this.#bytes -= cost(id, oldest);
    }
  }

  /** Oldest first. */
  *all(): Generator<storagev1.AnsweredRequest> {
    for (const [requestId, answer] of this.#answers) {
      yield { requestId, response: { header: undefined, result: resultOf(answer) } };
    }
  }
}

function resultOf(answer: Remembered): StorageResult {
  return storagev1.Response.decode(typeof answer === 'string' ? Buffer.from(answer, 'latin1') : answer)
    .result as StorageResult;
}

function cost(requestId: string, answer: Remembered): number {
  return OVERHEAD_BYTES + requestId.length + (typeof answer === 'string' ? 0 : answer.length);
}

export function holdsKeys(result: StorageResult): boolean {
  return result.$case === 'txn' && result.value.results.some(({ result: one }) => !isPlain(one));
}

function isPlain(result: storagev1.OperationResult['result']): boolean {
  if (result?.$case === 'put') return result.value.previous === undefined;
  if (result?.$case === 'deleteRange') return result.value.deleted.length === 0;
  return result?.$case === 'range' && result.value.kvs.length === 0;
}
