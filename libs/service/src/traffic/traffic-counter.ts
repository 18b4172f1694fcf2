import type { statusv1 } from '@orrery/proto';

/** Further subjects are counted together, under the empty one. */
const subjectsMax = 32;

/** Counts what one instance does on the bus, for its status. */
export class TrafficCounter {
  /** Entries of the registry log. */
  appended = 0;
  consumed = 0;
  private readonly sent = new Map<string, { count: number }>();

  countSent(subject: string): void {
    const key = this.sent.size < subjectsMax || this.sent.has(subject) ? subject : '';
    const counter = this.sent.get(key);
    if (counter) counter.count += 1;
    else this.sent.set(key, { count: 1 });
  }

  read(): statusv1.Traffic {
    const sent = [...this.sent].map(([subject, { count }]) => ({
      subject: subject.slice(subject.indexOf('.') + 1),
      count,
    }));
    return { sent, appended: this.appended, consumed: this.consumed };
  }
}
