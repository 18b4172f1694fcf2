import { Turns } from '@orrery/runtime';
import type { TrialPlan } from '../plans/trial-plan.ts';
import type { TrialOutcome } from '../trial/trial-order.ts';
import type { AcceptedFindings } from './accepted-findings.ts';
import { Confirmation } from './confirmation.ts';
import { type Failure, failureOf, withDenialsJoined } from './failure.ts';
import type { FindingFiles } from './finding-files.driver.ts';
import { type Entry, findingOf, type Group, groupsOf } from './finding-groups.ts';
import { identitiesOf, repeats, shapeOf } from './identity.ts';
import type { SavedFailure, SavedFinding } from './saved-finding.ts';

export interface FindingsOptions {
  readonly files: FindingFiles;
  readonly accepted: AcceptedFindings;
  onTrial(name: string): void;
  /** Once for each cause, as soon as it is confirmed. */
  onFinding(finding: SavedFailure): void;
}

type Run = (plan: TrialPlan, waitFactor?: number) => Promise<TrialOutcome>;

/** Of one finding, so that an operator that was only slow does not take the rest of the budget. */
const retriesMax = 8;
/** As many as a confirmation would make it. */
const sightingsMin = 3;
const slowTrialSeconds = 15;

/** Saves each failure when it is seen, and confirms one for each cause. */
export class Findings {
  private readonly entries = new Map<string, Entry>();
  private groups: Group[] = [];
  /** By the shape of the headline. */
  private readonly turns = new Turns();
  private readonly confirming = new Map<Entry, Promise<void>>();

  constructor(
    private readonly options: FindingsOptions,
    private readonly run: Run,
  ) {}

  with(status: Entry['status']): SavedFinding[] {
    return this.groups.filter(([first]) => first.status === status).map(findingOf);
  }

  /** Of all that is confirmed or accepted, as trials report them. */
  get knownHeadlines(): string[] {
    const known = this.groups.filter(([first]) => first.status !== 'unconfirmed').flat();
    return known.flatMap(({ sighting }) => sighting.denials ?? sighting.finding.headline);
  }

  /** The findings are saved even if their confirmation is abandoned. Runs of the baseline that are added together confirm each other. */
  async add(...runs: readonly { readonly plan: TrialPlan; readonly outcome: TrialOutcome }[]): Promise<void> {
    const entered = runs.flatMap(({ plan, outcome }) => {
      const failures = outcome.findings.map((finding) => failureOf(plan, outcome, finding));
      const accepted = failures.filter((failure) => this.options.accepted.accepts(failure));
      for (const failure of accepted) this.enter(failure, 'accepted');
      const others = withDenialsJoined(failures.filter((one) => !accepted.includes(one)));
      return others.map((failure) => ({ ...failure, entry: this.enter(failure, 'unconfirmed') }));
    });
    for (const [entry, same] of Map.groupBy(entered, (one) => one.entry)) {
      const { isDenial, mayBeSlowness } = entry.sighting.finding;
      // The API server's own word needs no second run.
      if (isDenial || (same.length >= sightingsMin && !mayBeSlowness)) this.markConfirmed(entry);
      else await this.confirm(entry, same[0]);
    }
  }

  /** Another attempt at the unconfirmed finding that has had the fewest. False if there is none to make. */
  async retry(): Promise<boolean> {
    const [entry] = this.groups
      .filter((group) => group.every((one) => one.status === 'unconfirmed' && !this.confirming.has(one)))
      .filter((group) => findingOf(group).retries < retriesMax)
      .flat()
      .sort((a, b) => a.retries - b.retries);
    if (entry) await this.confirm(entry);
    return entry !== undefined;
  }

  /** Resolves when the running attempts at confirmation have ended. */
  async untilAttempted(): Promise<void> {
    await Promise.all(this.confirming.values());
  }

  private enter(failure: Failure, status: Entry['status']): Entry {
    const { outcome: _, ...sighting } = failure;
    const identities = identitiesOf(sighting);
    const key = [sighting.finding.headline, ...identities].join('\n');
    const entry = this.entries.get(key) ?? {
      status,
      sighting,
      saved: this.options.files.save(failure),
      identities: new Set(identities),
      trials: [],
      confirmation: confirmationOf(failure),
      retries: 0,
    };
    entry.trials.push(sighting.plan.name);
    this.entries.set(key, entry);
    this.groups = groupsOf(this.entries.values());
    return entry;
  }

  /** The plan of `latest` may show it more reliably than earlier ones. */
  private async confirm(entry: Entry, latest?: Failure): Promise<void> {
    const turn = this.turns.take(shapeOf(entry.sighting), async () => {
      if (this.isReported(entry)) return;
      this.options.onTrial(`confirming that ${entry.saved.headline}`);
      if (latest && !entry.confirmation.hasRepeated) entry.confirmation = confirmationOf(latest);
      const shortest = await entry.confirmation.attempt((plan, waitFactor) => this.repeat(entry, plan, waitFactor));
      entry.retries += 1;
      if (shortest === undefined || this.isReported(entry)) return;
      entry.sighting = { plan: shortest.plan, finding: shortest.finding };
      entry.saved = this.options.files.save(shortest, entry.saved);
      for (const identity of identitiesOf(shortest)) entry.identities.add(identity);
      this.markConfirmed(entry);
    });
    this.confirming.set(entry, turn);
    await turn;
    if (this.confirming.get(entry) === turn) this.confirming.delete(entry);
  }

  private async repeat({ sighting }: Entry, plan: TrialPlan, waitFactor?: number): Promise<Failure | undefined> {
    const outcome = await this.run(plan, waitFactor);
    return outcome.findings
      .map((finding) => failureOf(plan, outcome, finding))
      .find((failure) => repeats(sighting, failure) && !this.options.accepted.accepts(failure));
  }

  private markConfirmed(entry: Entry): void {
    this.groups = groupsOf(this.entries.values());
    if (this.isReported(entry)) return;
    entry.status = 'confirmed';
    this.groups = groupsOf(this.entries.values());
    this.options.onFinding(entry.saved);
  }

  private isReported(entry: Entry): boolean {
    return this.groups.some((group) => group[0].status === 'confirmed' && group.includes(entry));
  }
}

function confirmationOf({ plan, outcome }: Failure): Confirmation {
  return new Confirmation(plan, outcome.seconds >= slowTrialSeconds && plan.chances.length === 0);
}
