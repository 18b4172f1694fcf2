import { deadLetterSuffix, type SurveyedStream } from '@orrery/bus';

export interface StreamLoss {
  readonly text: string;
  /** Otherwise the stream may be in the middle of a repair. */
  readonly isFinal: boolean;
}

/** Compares two readings of a stream. `now` is absent where it no longer exists. */
export function streamLoss(before: SurveyedStream, now: SurveyedStream | undefined): StreamLoss | undefined {
  const loss = (what: string, isFinal = false) => ({ text: `the stream ${before.name} ${what}`, isFinal });
  if (before.count === 0) return undefined;
  if (!now) return loss(`had the events #${before.first} to #${before.last}, and is gone`);
  if (now.first === before.first && now.firstId && before.firstId && now.firstId !== before.firstId)
    return loss(`had events up to #${before.last}, and has started again`, true);
  if (now.last < before.last) return loss(`had events up to #${before.last}, and now ends at #${now.last}`);
  // A replay deletes dead letters.
  if (before.name.endsWith(deadLetterSuffix)) return undefined;
  if (gaps(now) > gaps(before)) return loss(`lacks ${gaps(now)} of the events #${now.first} to #${now.last}`);
  if (now.first > before.first && !mayHaveMadeRoom(before, now))
    return loss(`no longer has the events #${before.first} to #${now.first - 1}`, true);
  return undefined;
}

function gaps({ first, last, count }: SurveyedStream): number {
  return last - first + 1 - count;
}

/** A full stream removes what all of its consumers have acknowledged. A killed broker forgets its last deliveries, hence the margins. */
function mayHaveMadeRoom(before: SurveyedStream, now: SurveyedStream): boolean {
  if (now.consumers.length === 0) return false;
  if (before.fill > 0.5 && now.first <= before.last) return true;
  return now.consumers.every(({ name, deliveries }) => {
    const earlier = before.consumers.find((one) => one.name === name);
    if (!earlier) return true;
    const undelivered = Math.min(now.first - 1, before.last) - earlier.delivered;
    return undelivered <= 2 * (deliveries - earlier.deliveries);
  });
}
