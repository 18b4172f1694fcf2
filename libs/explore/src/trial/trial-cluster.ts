import type { InterceptedRequest } from '@orrery/apiserver';
import { SystemClock, SystemTimers } from '@orrery/runtime';
import { ClusterSnapshot } from '@orrery/testing';
import { ExploredOperator } from '../operator/explored-operator.ts';
import { prepareLaunch } from '../operator/operator-home.driver.ts';
import { TrialRecord } from '../plans/trial-record.ts';
import { userOf } from '../scenario/scenario.ts';
import { LiveObjects } from '../state/live-objects.ts';
import { isOwnObject } from '../state/own-objects.ts';
import { snapshotAt } from '../time/snapshot-at.ts';
import { rewind } from './rewind.ts';
import { startScenarioCluster } from './scenario-cluster.driver.ts';
import { Trial } from './trial.ts';
import type { TrialContext, TrialOrder, TrialOutcome } from './trial-order.ts';

type Parts = Omit<TrialContext, keyof TrialOrder>;

const real = { clock: new SystemClock(), timers: new SystemTimers() };
/** Its history and its Events grow with each. */
const trialsMax = 30;

/** A worker's cluster and operator. They outlast a trial that has passed, and serve the next one if its order allows. See ADR 0092. */
export class TrialCluster {
  private kept: Parts | undefined;
  private trialCount = 0;
  private closeParts: (() => Promise<void>) | undefined;
  private closing: Promise<void> | undefined;

  /** `directory` is the operator's home. */
  constructor(
    private readonly directory: string,
    private readonly onWait: TrialContext['onWait'],
  ) {}

  /** Throws `ExploreError`. */
  async run(order: TrialOrder): Promise<TrialOutcome> {
    const begunAt = real.clock.monotonic();
    try {
      const { parts, result } = (await this.runOnKept(order)) ?? (await this.runOnFresh(order));
      const isKept = order.mayKeep && !result.isSpoiled && ++this.trialCount < trialsMax;
      if (isKept) this.kept = parts;
      else {
        await parts.operator.kill();
        if (order.recording && result.findings.length > 0) await parts.cluster.saveRecording(order.recording);
        void this.close();
      }
      return { ...result, seconds: (real.clock.monotonic() - begunAt) / 1000 };
    } catch (error) {
      await this.close();
      throw error;
    }
  }

  /** Only a plain pass counts here. Anything else may be due to an earlier trial. */
  private async runOnKept(order: TrialOrder) {
    const parts = this.kept;
    if (!parts || !order.mayReuse) return undefined;
    parts.record.begin({ ...order.plan, chances: [] }, order.known);
    const from = await rewind({ ...order, ...parts });
    if (from === undefined) return undefined;
    const plan = { ...order.plan, from };
    parts.record.begin(plan, order.known);
    const result = await new Trial({ ...order, plan, ...parts }).run(true);
    const isPass = result.findings.length === 0 && !result.isUnjudged && result.struck.length === plan.chances.length;
    return (isPass || result.screened) && result.noise.length === 0 ? { parts, result } : undefined;
  }

  private async runOnFresh(order: TrialOrder) {
    await this.close();
    const parts = await this.start(order);
    return { parts, result: await new Trial({ ...order, ...parts }).run(false) };
  }

  private close(): Promise<void> | undefined {
    this.closing = this.closeParts?.() ?? this.closing;
    this.closeParts = undefined;
    this.kept = undefined;
    this.trialCount = 0;
    return this.closing;
  }

  private async start({ scenario, plan, seed, snapshot, expectations, known }: TrialOrder): Promise<Parts> {
    const { directory, onWait } = this;
    let operator: ExploredOperator | undefined;
    let objects: LiveObjects | undefined;
    const user = userOf(scenario);
    const intercept = (request: InterceptedRequest) => operator?.intercept(request) ?? request.proceed();
    const { cluster, pod, close } = await startScenarioCluster(scenario, directory, {
      from: snapshotAt(ClusterSnapshot.fromBytes(snapshot), real.clock.now()),
      seed,
      interceptor: { user, intercept },
    });
    this.closeParts = async () => {
      await operator?.kill();
      operator?.caches.release('drop');
      await objects?.stop();
      await close();
    };
    objects = new LiveObjects(await cluster.connect('explore'), user, (object) =>
      isOwnObject(scenario.deployed, object),
    );
    await objects.catchUp();
    const launch = await prepareLaunch(scenario, cluster, directory);
    const record = new TrialRecord(plan, real.clock, known);
    operator = new ExploredOperator({
      ...real,
      launch,
      pod,
      record,
      objects,
      api: cluster.api,
      isCalm: expectations === undefined,
      startTimeout: scenario.timing.timeout,
    });
    return { ...real, cluster, objects, operator, record, onWait };
  }
}
