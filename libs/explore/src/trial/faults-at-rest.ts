import type { Pod } from '@orrery/api/objects';
import type { Milliseconds } from '@orrery/runtime';
import { changesOfIdleRestart, disturbObject, loseNode, objectFaults } from '@orrery/testing/trials';
import { faultTexts } from '../plans/trial-plan.ts';
import { baselineOf, differencesFrom, differencesText } from '../state/comparison.ts';
import type { LiveObject } from '../state/live-objects.ts';
import { type Judgement, passed, skipped } from './judgement.ts';
import type { Rest } from './rest.ts';
import type { TrialContext } from './trial-order.ts';
import { keepingUnjudged } from './trial-over.ts';
import type { Verdict } from './verdict.ts';

/** An operator may retry for as long as its caches are stale. */
const stalenessMax: Milliseconds = 5000;

/** The faults that strike when a step is done. `judge` waits for the step's expected state again. */
export class FaultsAtRest {
  constructor(
    private readonly context: TrialContext,
    private readonly rest: Rest,
    private readonly verdict: Verdict,
    private readonly judge: () => Promise<void>,
  ) {}

  /** Returns the judgement of a restart, the only fault with a comparison of its own. */
  async strike(): Promise<Judgement> {
    const ofRestart = this.context.record.strikes('restart') ? await this.restart() : skipped;
    if (ofRestart.kind === 'failed') return ofRestart;
    await keepingUnjudged(this.strikeOthers(), () => ofRestart.kind === 'unjudged');
    return ofRestart;
  }

  private async strikeOthers(): Promise<void> {
    const { objects } = this.context;
    await this.restartOnOldState();
    for (const one of objects.all) {
      const disturb = this.disturbanceOf(one);
      if (disturb === undefined) continue;
      this.verdict.counts = () => false;
      await disturb();
      await objects.catchUp();
      await this.judge();
    }
  }

  /** Compared with the trial's own state, so that a new random value shows. */
  private async restart(): Promise<Judgement> {
    const { operator, objects, record } = this.context;
    const differences = await changesOfIdleRestart(async (isSecond) => {
      if (isSecond) record.note('FAULT', faultTexts.restart());
      const before = baselineOf([objects.state]);
      await operator.kill();
      await this.judge();
      const found = differencesFrom(before, objects.state, this.verdict.ignore);
      return found.length > 0 ? found : undefined;
    });
    if (!differences) return passed;
    return this.verdict.ofDifference({
      headline: `each restart changes ${differences[0]?.key}`,
      detail: `Before → after:\n${differencesText(differences)}`,
      differences,
    });
  }

  private async restartOnOldState(): Promise<void> {
    const { operator, objects, record } = this.context;
    const { staleMark } = operator.writes;
    if (staleMark === undefined || !objects.state.has(staleMark.key)) return;
    operator.writes.staleMark = undefined;
    record.note('FAULT', faultTexts[staleMark.fault](staleMark.write));
    const { revision } = objects;
    // Any operator recreates what an old state lacks, and removes it again.
    this.verdict.counts = ({ effect, createdAt }) => effect === 'deletes' && createdAt <= revision;
    await operator.kill();
    operator.caches.hold(staleMark.revision, staleMark.fault === 'stale-owner');
    this.verdict.isOnOldState = true;
    await this.rest.untilQuiet(stalenessMax);
    this.verdict.isOnOldState = false;
    operator.caches.release('send');
    await this.judge();
  }

  private disturbanceOf({ type, object, key }: LiveObject): (() => Promise<unknown>) | undefined {
    const { record, cluster } = this.context;
    const fault = objectFaults.find((one) => record.strikes(one, key));
    if (fault) return () => disturbObject(cluster.api, fault, type, object);
    if (!record.strikes('lost-node', key)) return undefined;
    return () => loseNode(cluster, (object as Pod).spec.nodeName ?? '', (by) => this.rest.skipAll(by));
  }
}
