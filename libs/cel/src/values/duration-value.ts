import { parseDurationNanos } from '@orrery/runtime';
import { CelRuntimeError } from './runtime-errors.ts';

const nanosMax = 2n ** 63n - 1n;

/** A span of time in nanoseconds, as Go's `time.Duration`. */
export class DurationValue {
  readonly kind = 'duration';

  /** Throws `CelRuntimeError` for more than 2^63 nanoseconds. */
  constructor(readonly nanos: bigint) {
    if (nanos > nanosMax || nanos < -nanosMax - 1n) throw new CelRuntimeError('integer overflow');
  }

  /** `undefined` for a text that Go's `time.ParseDuration` refuses. */
  static parse(text: string): DurationValue | undefined {
    const nanos = parseDurationNanos(text);
    return nanos === undefined ? undefined : new DurationValue(nanos);
  }

  /** Seconds with a fraction, as `string()` writes it: `3600s`, `0.5s`. */
  toString(): string {
    const negative = this.nanos < 0n;
    const nanos = negative ? -this.nanos : this.nanos;
    const fraction = (nanos % 1_000_000_000n).toString().padStart(9, '0').replace(/0+$/, '');
    return `${negative ? '-' : ''}${nanos / 1_000_000_000n}${fraction === '' ? '' : `.${fraction}`}s`;
  }
}
