import { after, type ObservedSample } from '../plans/observed-samples.ts';
import type { GeneratedUpdate } from '../plans/trial-plan.ts';
import type { SampleChange } from '../updates/sample-changes.ts';
import type { Screening, ScreeningResult } from '../updates/screening.ts';
import type { Tier, TrialQueue } from './trial-queue.ts';

type OnResult = (result: Partial<ScreeningResult>) => void | Promise<void>;

const changesPerTrial = 20;

/** Queues the screenings of one sample, and a field trial for each of their suspects. */
export class SampleScreenings {
  private readonly signs = new Set<string>();
  private count = 0;

  constructor(
    private readonly queue: TrialQueue,
    private readonly sample: ObservedSample,
    private readonly update?: GeneratedUpdate,
  ) {}

  /** Probes the changes, and combines those that make the operator write. Without any, `onUpdate` is not called. */
  generateUpdate(changes: readonly SampleChange[], onUpdate: OnResult): void {
    const place = ({ edit }: SampleChange) => changes.findIndex((one) => one.edit.text === edit.text);
    this.probe('first', changes, ({ effective = [], delayed = [] }) => {
      const usable = (effective.length > 0 ? effective : delayed).toSorted((a, b) => place(a) - place(b));
      const adding = usable.filter((change) => !isRemoval(change));
      if (usable.length > 0) this.combine(adding.length > 0 ? adding : usable.slice(0, 1), onUpdate);
    });
  }

  combine(changes: readonly SampleChange[], onUpdate: OnResult): void {
    this.add('first', 'combine', changes, (result) =>
      result.remaining?.[0] ? this.combine(result.remaining[0], onUpdate) : onUpdate(result),
    );
  }

  /** `onEnd` gets what all its trials have found. */
  probe(tier: Tier, changes: readonly SampleChange[], onEnd?: OnResult): void {
    const all = { effective: [] as SampleChange[], delayed: [] as SampleChange[] };
    let openCount = 0;
    const add = (some: readonly SampleChange[]): void => {
      openCount += 1;
      this.add(tier, 'probe', some, ({ effective = [], delayed = [], remaining = [] }) => {
        all.effective.push(...effective);
        all.delayed.push(...delayed);
        for (const group of remaining) add(group);
        return --openCount === 0 ? onEnd?.(all) : undefined;
      });
    };
    for (let at = 0; at < changes.length; at += changesPerTrial) add(changes.slice(at, at + changesPerTrial));
  }

  private add(tier: Tier, goal: Screening['goal'], changes: readonly SampleChange[], onResult: OnResult): void {
    const { queue, sample, update } = this;
    const { object } = sample;
    const subject = `field ${update ? 'updated ' : ''}${object.kind}`;
    const name = `${subject}, screening ${++this.count}: ${goal} ${changes.length} from ${changes[0]?.field}`;
    queue.add(tier, [{ name, ...after(sample), update, screening: { object, changes, goal } }], ({ screened }) => {
      for (const {
        change: { field, edit },
        sign,
      } of screened?.suspects ?? []) {
        const plan = {
          name: `${subject}: ${edit.text}`,
          ...after(sample),
          update,
          field: { object, field, edits: [edit] },
        };
        // Other code handles labels and annotations than the spec, so the same sign has another cause.
        const cause = field.startsWith('metadata.') ? `${sign} ${field}` : sign;
        queue.add(tier === 'first' && !this.signs.has(cause) ? 'suspect' : 'further suspect', [plan]);
        this.signs.add(cause);
      }
      return onResult(screened ?? {});
    });
  }
}

/** It takes more away than it adds, or scales to zero, and so would leave less to test. */
function isRemoval({ effects = new Map() }: SampleChange): boolean {
  const values = [...effects.values()];
  return values.includes('0') || 2 * values.filter((value) => value === undefined).length > values.length;
}
