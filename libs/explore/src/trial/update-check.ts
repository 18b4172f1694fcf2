import type { TrialFinding } from '../plans/trial-record.ts';
import {
  type Baseline,
  type Difference,
  differencesFrom,
  differencesText,
  idOf,
  isMissing,
  type State,
} from '../state/comparison.ts';
import { followsSpec, missedUpdates, missedUpdateText, type UpdateStates } from '../state/missed-updates.ts';
import { type Edit, edited } from '../updates/sample-content.ts';
import type { EditedSample } from './edited-sample.ts';
import type { Rest } from './rest.ts';
import type { TrialContext } from './trial-order.ts';
import type { Verdict } from './verdict.ts';

/** "Create with A, update to B" has to end as "create with B", unless the update is rejected. */
export class UpdateCheck {
  /** The edits that `check` has seen the operator create nothing for. */
  readonly barren: Edit[] = [];

  constructor(
    private readonly context: TrialContext,
    private readonly rest: Rest,
    private readonly sample: EditedSample,
    /** With A. */
    private readonly baseline: Baseline,
    private readonly field: string,
    private readonly verdict: Pick<Verdict, 'ignore'>,
  ) {}

  /** `glimpse` is the state right after an update, without a wait for the operator's timers. Most updates pass on that alone. */
  async check(edit: Edit, glimpse: State): Promise<TrialFinding | undefined> {
    const { context, rest, sample, baseline } = this;
    const { objects, operator } = context;
    const { position } = operator.log;
    const ownedObjects = [...baseline.state.values()]
      .flat()
      .some((fields) => fields.get('metadata.ownerReferences') === sample.original.object.kind);
    operator.writes.beginStep();
    if (!(await this.createWith(edit))) return undefined;
    const agrees = () =>
      this.missed({ before: [baseline.state], created: [objects.state], updated: glimpse }).length === 0;
    await rest.until(agrees);
    const hasCreated = operator.writes.observed.some(({ effect }) => effect === 'creates');
    if (!hasCreated && differencesFrom(baseline, objects.state).some(isMissing)) this.barren.push(edit);
    // A spec for which the operator creates nothing has turned it off, as `paused` does.
    if (agrees() || (ownedObjects && !sample.ownsObjects)) return undefined;
    return this.examine(edit, objects.state, await sample.objections(position));
  }

  /** An operator that keeps sending an update of an immutable field has stopped reconciling, and must at least tell the user. */
  async checkRefusal(edit: Edit): Promise<void> {
    const { context, rest, sample } = this;
    const { operator, record } = context;
    if (!(await this.createAsFirst())) return;
    const usual = await sample.objections();
    operator.writes.beginStep();
    if (!(await this.updateWith(edit))) return;
    await rest.until(() => false);
    const refused = operator.writes.invalid.find(({ isOfImmutable }) => isOfImmutable);
    if (!refused || (await sample.objections()).some((one) => !usual.includes(one))) return;
    record.remark({
      headline: `the operator tries to change an immutable field of ${refused.key}`,
      detail: `${refused.message}\nReplace the object, or reject the update: by validation, a condition or a Warning Event.`,
    });
  }

  /** Annotations that updates have added, and that no creation with those specs has, only record what has happened. */
  async areBookkeeping(kept: readonly Difference[], edits: readonly Edit[]): Promise<boolean> {
    const { objects } = this.context;
    if (!kept.every(({ path, expected }) => path.includes('metadata.annotations.') && expected === undefined))
      return false;
    const hasOne = () => kept.some(({ key, path }) => objects.state.get(key)?.some((fields) => fields.has(path)));
    for (const edit of edits) {
      if (!(await this.createWith(edit))) return false;
      await this.rest.until(hasOne);
      if (hasOne()) return false;
    }
    return true;
  }

  /** Repeats both ways in full. The second creation with each spec shows what is random, or left from an earlier life. */
  private async examine(
    edit: Edit,
    created: State,
    objectionsToCreation: readonly string[],
  ): Promise<TrialFinding | undefined> {
    const { context, rest, sample, baseline } = this;
    const { objects, operator, record } = context;
    const { position } = operator.log;
    if (!(await this.createAsFirst())) return undefined;
    const before = [baseline.state, objects.state];
    const usual = await sample.objections(position);
    const isRejected = (objections: readonly string[]) => objections.some((one) => !usual.includes(one));
    const specBefore = this.specText;
    if (isRejected(objectionsToCreation) || !(await this.updateWith(edit))) return undefined;
    const isApplied = () => this.missed({ before, created: [created], updated: objects.state }).length === 0;
    await rest.until(isApplied);
    if (isApplied() || this.specText === specBefore || isRejected(await sample.objections(position))) return undefined;

    const updated = objects.state;
    record.note('test', 'the result of that update is compared with one more creation');
    const suspectCount = this.missed({ before, created: [created], updated }).length;
    if (!(await this.createWith(edit))) return undefined;
    const remaining = () => this.missed({ before, created: [created, objects.state], updated });
    await rest.until(() => remaining().length === suspectCount);
    const differences = remaining();
    const [first] = differences;
    if (first === undefined) return undefined;
    return {
      headline: `${idOf(first.key, first.path)} ${missedUpdateText}`,
      detail: `Created with the new ${this.field} → updated to it:\n${differencesText(differences)}\nApply the update, or reject it: by validation, a condition or a Warning Event.`,
      differences,
    };
  }

  private createWith(edit: Edit): Promise<boolean> {
    return this.sample.recreate(`with the change "${edit.text}"`, edited(this.sample.originalContent, edit));
  }

  private updateWith(edit: Edit): Promise<boolean> {
    return this.sample.set(edit.text, edited(this.sample.originalContent, edit));
  }

  private async createAsFirst(): Promise<boolean> {
    const { context, rest, sample, baseline, verdict } = this;
    if (!(await sample.recreate('as it first was', sample.originalContent))) return false;
    await rest.until(
      () => !differencesFrom(baseline, context.objects.state, verdict.ignore).some((one) => this.isAwaited(one)),
    );
    return true;
  }

  private missed(states: UpdateStates): Difference[] {
    const { masked, renamed } = this.baseline;
    const varying = [...masked, ...[...renamed.keys()].map((kind) => `${kind} *`)];
    return missedUpdates(states, [...this.verdict.ignore, ...varying, this.sample.original.key]);
  }

  /** The operator is done with a creation only when its status is as in the baseline. */
  private isAwaited(difference: Difference): boolean {
    return difference.key === this.sample.original.key || followsSpec(difference, this.baseline.state);
  }

  /** An operator may reject an update by undoing it. */
  private get specText(): string {
    return JSON.stringify(this.sample.content);
  }
}
