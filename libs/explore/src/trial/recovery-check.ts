import type { TrialFinding } from '../plans/trial-record.ts';
import { type Baseline, differencesFrom, differencesText, isMissing } from '../state/comparison.ts';
import { hasFinished } from '../state/conditions.ts';
import { followsSpec } from '../state/missed-updates.ts';
import { type Edit, edited } from '../updates/sample-content.ts';
import type { EditedSample } from './edited-sample.ts';
import type { TrialParts } from './trial-parts.ts';

/** A user who corrects a mistake in a spec expects the operator to go on, unless the resource has failed for good. */
export class RecoveryCheck {
  constructor(
    private readonly parts: TrialParts,
    private readonly sample: EditedSample,
    private readonly baseline: Baseline,
  ) {}

  /** After a revert. The restart stands in for a timer that is too long to wait for. */
  async checkConditions(): Promise<TrialFinding | undefined> {
    const { context, rest } = this.parts;
    const stale = () => this.sample.newComplaints;
    if (stale().length === 0) return undefined;
    await rest.until(() => stale().length === 0);
    if (stale().length === 0 || !this.differences.every(({ key }) => key === this.sample.original.key))
      return undefined;
    context.record.note('test', 'restarts the operator');
    await context.operator.kill();
    await rest.until(() => stale().length === 0);
    if (stale().length === 0 || this.hasGivenUp) return undefined;
    return {
      headline: `${this.sample.original.key} keeps ${stale()[0]} after a revert`,
      detail: 'Its spec, its pods and all other objects are as they were before the change.',
    };
  }

  /** For an edit with which the operator creates nothing. */
  async checkCorrection(edit: Edit): Promise<TrialFinding | undefined> {
    const {
      sample,
      parts: { rest },
    } = this;
    const missing = () => this.differences.filter((one) => isMissing(one) && followsSpec(one, this.baseline.state));
    if (!(await sample.recreate(`with the change "${edit.text}"`, edited(sample.originalContent, edit))))
      return undefined;
    await rest.briefly(() => false);
    if (!(await sample.set('correct that', sample.originalContent))) return undefined;
    await rest.until(() => missing().length === 0);
    const differences = missing();
    if (!differences[0] || this.hasGivenUp) return undefined;
    // If a correct creation fails too, the cause is what an earlier life has left.
    if (!(await sample.recreate('as it first was', sample.originalContent))) return undefined;
    await rest.until(() => missing().length === 0);
    if (missing().length > 0) return undefined;
    return {
      headline: `${differences[0].key} is still missing when the spec is corrected`,
      detail: `Created correctly → corrected later:\n${differencesText(differences)}`,
      differences,
    };
  }

  private get differences() {
    return differencesFrom(this.baseline, this.parts.context.objects.state, this.parts.verdict.ignore);
  }

  private get hasGivenUp(): boolean {
    const { live } = this.sample;
    return !live || hasFinished(live.object) || this.parts.verdict.isDisconnected;
  }
}
