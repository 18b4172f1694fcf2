import { abandonedServices } from '../state/abandoned-services.ts';
import { type Difference, idOf, isMissing, type State } from '../state/comparison.ts';
import { isImmutable } from '../state/missed-updates.ts';
import type { SampleChange } from '../updates/sample-changes.ts';
import { edited } from '../updates/sample-content.ts';
import { halves, type ScreeningResult, withChanges } from '../updates/screening.ts';
import { passed, skipped, unjudged } from './judgement.ts';
import type { ScreenedSample, ScreeningOutcome } from './screened-sample.ts';
import { TrialOver } from './trial-over.ts';
import type { TrialParts } from './trial-parts.ts';

/**
 * Makes and reverts each change alone, because an operator that overlooks one field still writes it together with another. Then creates the sample
 * with many of them at once, and bisects if that has an effect which their updates did not have.
 */
export class ChangeProbe {
  private readonly result: ScreeningResult = { effective: [], delayed: [], suspects: [], remaining: [] };
  /** The API server has accepted a change. */
  private hasChanged = false;
  /** A change could not be compared. */
  private hasLeftOut = false;
  /** With the sample's own content. */
  private home: State;
  private isHomeCreated = false;
  /** What the sample has now, and would be to blame for a crash. */
  private current: SampleChange[] = [];
  private unprobed: SampleChange[];
  private probed: SampleChange[];
  private groups: SampleChange[][] = [];

  constructor(
    private readonly parts: TrialParts,
    private readonly sample: ScreenedSample,
    changes: readonly SampleChange[],
    private readonly hasUnjudgedStep: boolean,
  ) {
    this.home = parts.context.objects.state;
    this.unprobed = changes.filter(({ effects }) => !effects);
    this.probed = changes.filter(({ effects }) => effects);
    this.hasChanged = this.probed.length > 0;
  }

  async run(): Promise<ScreeningOutcome> {
    const { record } = this.parts.context;
    try {
      for (let next = this.unprobed.shift(); next; next = this.unprobed.shift()) await this.probe(next);
      this.groups = [...Map.groupBy(this.probed.splice(0), classOf).values()];
      for (let next = this.groups.shift(); next; next = this.groups.shift()) await this.compare(next);
      return this.hasChanged ? this.outcome(false) : { judgement: skipped };
    } catch (error) {
      if (!(error instanceof TrialOver)) throw error;
      const { current, result } = this;
      const sign = record.finding?.headline ?? (record.hasNewDenial ? [...record.remarks.keys()].join() : undefined);
      if (current.length > 1) result.remaining.push(...halves(current));
      else if (current[0] && sign) result.suspects.push({ change: current[0], sign });
      const others = [...this.probed, ...this.groups.flat(), ...this.unprobed];
      if (others.length > 0) result.remaining.push(others);
      return this.outcome(true);
    }
  }

  private get isUnjudged(): boolean {
    return this.hasUnjudgedStep || this.hasLeftOut || this.sample.hasOutlastedDeletion;
  }

  private outcome(isCutShort: boolean): ScreeningOutcome {
    return { judgement: this.isUnjudged ? unjudged : passed, result: this.result, isCutShort };
  }

  private async probe(change: SampleChange): Promise<void> {
    const { sample, result } = this;
    const { context, verdict } = this.parts;
    const before = context.objects.state;
    this.current = [change];
    if (!(await sample.update(change.edit.text, edited(sample.content, change.edit), () => true))) return;
    this.hasChanged = true;
    const { isHealthy, isFailing } = sample;
    const [changes, effects] = [sample.changesSince(before), sample.effectsSince(before)];
    const refused = context.operator.writes.invalid.find(({ isOfImmutable }) => isOfImmutable);
    const [abandoned] = abandonedServices(before, context.objects.state);

    const remaining = () => (verdict.isComparable ? sample.effectsSince(before) : []);
    const isSilent = isHealthy && changes.length === 0;
    const isReverted = await sample.update(
      `revert ${change.field}`,
      sample.content,
      isSilent ? undefined : () => remaining().length === 0,
    );
    const [kept] = isReverted ? remaining() : [];
    const sign = refused ? `refused ${refused.key}` : kept && `kept ${signOf(kept)}`;
    const probed = { ...change, effects: new Map(effects.map((one) => [effectId(one), one.actual])) };
    if (!verdict.isComparable) this.hasLeftOut = true;
    else {
      if (abandoned) this.suspect(change, `abandoned ${abandoned}`);
      else if (!sign && isReverted && !isSilent && sample.hasStaleCondition) this.suspect(change, 'stale condition');
      else if (!sign && isFailing && effects.length === 0) this.suspect(change, 'rejected');
      if (sign) result.suspects.push({ change, sign });
      else if (isHealthy || (!isFailing && effects.length === 0)) this.probed.push(probed);
      if (isHealthy && !isSilent && !abandoned) result.effective.push(probed);
    }
    if (isReverted && !kept && (isSilent || sample.isHealthy || !verdict.isComparable)) return;
    if (sign) this.current = [];
    await this.goHome();
  }

  /** Many changes can have such a sign, and one trial tells whether it is a bug. */
  private suspect(change: SampleChange, sign: string): void {
    if (!this.result.suspects.some((one) => one.sign === sign)) this.result.suspects.push({ change, sign });
  }

  private async goHome(): Promise<void> {
    if (!(await this.sample.reset(this.sample.content, this.home))) throw new TrialOver();
    this.home = this.parts.context.objects.state;
    this.isHomeCreated = true;
  }

  private async compare(group: readonly SampleChange[]): Promise<void> {
    const { sample, groups, result } = this;
    const { context } = this.parts;
    const { content, left } = withChanges(sample.content, group);
    const batch = group.filter((one) => !left.includes(one));
    if (left.length > 0) groups.push(left);
    this.current = batch;
    // An update has led to the first state, and need not have ended as a creation does.
    if (context.plan.update && !this.isHomeCreated) await this.goHome();
    const unexplained = () =>
      sample.effectsSince(this.home).filter((one) => !isImmutable(one, this.home) && !isExplained(one, batch));
    const text = `with changes of ${batch.map(({ field }) => field).join(', ')}`;
    const isCreated = await sample.recreate(text, content, () => unexplained().some(isMissing));
    if (this.isUnjudged) throw new TrialOver();
    const [first] = unexplained();
    const [change, another] = batch;
    if (isCreated && !first) return;
    if (another) groups.unshift(...halves(batch));
    else if (change && first && isCreated && !sample.isFailing) {
      result.suspects.push({ change, sign: `missed ${signOf(first)}` });
      if (sample.isHealthy) result.delayed.push(change);
    } else if (change && first && isCreated && isMissing(first)) this.suspect(change, 'rejected creation');
  }
}

/** Changes of different classes would hide each other's effects. */
function classOf({ effects = new Map() }: SampleChange): string {
  if (effects.size === 0) return 'silent';
  return [...effects.values()].some((value) => value === undefined || value === '0') ? 'removes' : 'adds';
}

function isExplained(difference: Difference, changes: readonly SampleChange[]): boolean {
  const id = effectId(difference);
  const [only, another] = changes.filter(({ effects }) => effects?.has(id));
  return (
    only !== undefined && (another !== undefined || id.includes('[*]') || only.effects?.get(id) === difference.actual)
  );
}

/** Without positions in lists, which other changes shift. */
function effectId({ key, path }: Difference): string {
  return idOf(key, path.replace(/\[\d+\]/g, '[*]'));
}

function signOf({ key, path }: Difference): string {
  return idOf(key, path.split('.')[0] ?? '');
}
