import assert from 'node:assert/strict';
import type { ConfigMap, Node, Pod } from '@orrery/api/objects';
import { errorMessage, SystemTimers, unlessAborted, withDeadline } from '@orrery/runtime';
import { applied, disagreement, type Observation, restarted, running, type State, type Values } from './model.ts';
import type { Sequence, Step } from './steps.ts';
import { type Api, controlPath, type Subject } from './subject.ts';

const configMaps = '/api/v1/namespaces/default/configmaps';
const deployments = '/apis/apps/v1/namespaces/default/deployments';
const labels = { app: 'model' };
/** Real time: longer than any deadline that an operation is given here. */
const stepTimeoutMs = 240_000;

/** A moment of the past, and what `at` must show for it. */
interface Mark extends Pick<State, 'values' | 'version'> {
  readonly when: number | string;
  /** A crash or a full disk came after it: the history may say that it has a gap there. */
  mayBeLost: boolean;
}

/** Plays the steps, and checks the cluster against the model after each. Closes the subject. */
export async function runSequence(sequence: Sequence, subject: Subject): Promise<void> {
  const run = new SequenceRun(sequence, subject);
  const inTime = (work: Promise<void>) =>
    withDeadline(new SystemTimers(), stepTimeoutMs, (signal) => unlessAborted(work, signal));
  try {
    await inTime(run.begin());
    for (const step of sequence.steps) await inTime(run.play(step));
    await inTime(run.end());
  } catch (cause) {
    const heading = `ORRERY_MODEL_SEEDS=${sequence.seed}, ${sequence.nodes} nodes of ${sequence.version}:`;
    throw new Error([errorMessage(cause), heading, ...run.transcript].join('\n'));
  } finally {
    await subject.close();
  }
}

class SequenceRun {
  readonly transcript: string[] = [];
  private states: State[] = [];
  private seen!: Observation;
  /** `elapsed` when the clock was last seen running. */
  private since = 0;
  private marks: Mark[] = [];
  /** The history must have these, in this order. */
  private entries: string[] = [];
  /** During a `write`: the values after the last acknowledged request, and after the one in flight. */
  private written: Values[] = [];

  constructor(
    private readonly sequence: Sequence,
    private readonly subject: Subject,
  ) {}

  async begin(): Promise<void> {
    const { subject, sequence } = this;
    await subject.ensureUp();
    const template = { metadata: { labels }, spec: { containers: [{ name: 'main', image: 'web' }] } };
    await subject.api('POST', deployments, {
      metadata: { name: 'web' },
      spec: { replicas: 1, selector: { matchLabels: labels }, template },
    });
    const empty = { values: {}, replicas: 1, version: sequence.version, generation: 0, snapshots: {} };
    await this.check(() => [
      { ...empty, clock: subject.isVirtual ? 'moved' : 'real', time: [0, Number.POSITIVE_INFINITY] },
    ]);
  }

  async play(step: Step): Promise<void> {
    const { subject, seen: before } = this;
    if (step.do === 'restore' && !before.snapshots.includes(step.name)) return;
    if (subject.isVirtual && (step.do === 'pause' || step.do === 'resume')) return;
    if (step.do === 'fork' || step.do === 'import') await this.checkHistory();
    this.transcript.push(JSON.stringify(step));
    const startedAt = subject.elapsed();
    const isDone = await this.attempt(step);
    await this.check((elapsed) => this.states.flatMap((state) => this.outcomes(state, step, isDone, elapsed)), step);
    await this.remember(step, before, startedAt, isDone);
  }

  /** The cluster must still do its work. */
  async end(): Promise<void> {
    await this.checkHistory();
    if (this.seen.isPaused) await this.play({ do: 'resume' });
    await this.play({ do: 'scale', replicas: this.seen.replicas + 1 });
  }

  /** Whether the action was acknowledged. Only a kill or a full disk may make it fail. */
  private async attempt(step: Step): Promise<boolean> {
    const { subject } = this;
    if (step.kill === undefined && step.full === undefined) return this.act(step).then(() => true);
    let isDone = false;
    const work = async (): Promise<void> => {
      try {
        await this.act(step);
        isDone = true;
      } catch (error) {
        this.transcript.push(`  failed: ${errorMessage(error).slice(0, 300)}`);
      }
    };
    if (step.full === undefined) await subject.killDuring(step, work);
    else {
      const makeRoom = await subject.fillDisk(step.full);
      await work().finally(makeRoom);
    }
    const wasDone = isDone;
    // A full disk must not terminate a cluster, so only these may need a start.
    if (step.kill !== undefined || step.do === 'restart' || step.do === 'upgrade') await subject.ensureUp();
    return wasDone;
  }

  private async act(step: Step): Promise<unknown> {
    const { api } = this.subject;
    if (step.do === 'write') return this.write(step.first, step.count);
    if (step.do === 'scale') return api('PATCH', `${deployments}/web`, { spec: { replicas: step.replicas } });
    if (step.do === 'fault')
      return api('POST', `${controlPath}/faults`, { metadata: { generateName: 'f-' }, spec: step.fault });
    return this.subject.perform(step, step.full === undefined ? '2m' : '5s');
  }

  private async write(first: number, count: number): Promise<void> {
    const { api } = this.subject;
    const wanted = Array.from({ length: count }, (_, at) => `n${first + at}`);
    const data = { value: `${this.transcript.length}`, padding: 'x'.repeat(2_000) };
    let { values } = this.seen;
    for (const name of new Set([...Object.keys(values), ...wanted])) {
      const { [name]: old, ...others } = values;
      const next = wanted.includes(name) ? { ...others, [name]: data.value } : others;
      this.written = [values, next];
      if (next === others) await api('DELETE', `${configMaps}/${name}`);
      else if (old) await api('PATCH', `${configMaps}/${name}`, { data });
      else await api('POST', configMaps, { metadata: { name, labels }, data });
      values = next;
    }
    this.written = [values];
  }

  /** An action that was not acknowledged has taken effect wholly or not at all. */
  private outcomes(state: State, step: Step, isDone: boolean, elapsed: number): State[] {
    const after = applied(state, step, elapsed);
    // A clock that was seen to move must not go back.
    if (step.do === 'advance' && step.kill === 'effect') return [running(restarted(after), elapsed)];
    const states =
      step.do === 'write' ? this.written.map((values) => ({ ...state, values })) : isDone ? [after] : [state, after];
    if (!isDone && step.do === 'upgrade') states.push(restarted(state));
    // One that reaches its deadline says how far it got.
    if (!isDone && step.do === 'advance' && step.kill === undefined)
      states.push({ ...after, time: [state.time[0], after.time[1]] });
    return states.map((one) => running(step.kill === undefined ? one : restarted(one), elapsed));
  }

  /** A cluster that says it is healthy must be in one of the states at once, and then bring its pods in line. */
  private async check(statesAfter: (elapsed: number) => State[], step?: Step): Promise<void> {
    const { subject } = this;
    const isCalm = step?.do !== 'fault' || step.full !== undefined;
    if (isCalm)
      await subject.retry(async () =>
        assert.deepEqual(await subject.health(), { problems: [], kubelets: this.sequence.nodes }),
      );
    const observedAt = subject.elapsed();
    const seen = await this.observe();
    const states = statesAfter(subject.elapsed() - this.since);
    this.states = states
      .filter((state) => !disagreement(state, seen))
      .map((state) => ({ ...state, time: [seen.now, seen.now] }));
    assert(this.states.length > 0, states.map((state) => disagreement(state, seen)).join('\nor '));
    this.seen = seen;
    if (seen.isPaused) return;
    this.since = observedAt;
    if (isCalm) await subject.retry(() => this.checkWorkloads());
  }

  private async observe(): Promise<Observation> {
    const { api, generation, isVirtual } = this.subject;
    const { values, version } = await contentOf(api);
    const { spec } = await api('GET', `${deployments}/web`);
    const saved: ConfigMap[] = (await api('GET', `${controlPath}/snapshots`)).items;
    const written: ConfigMap[] = [
      ...(await api('GET', configMaps)).items,
      ...(await api('GET', '/api/v1/namespaces/default/pods')).items,
    ];
    const nodes: Node[] = (await api('GET', '/api/v1/nodes')).items;
    const [before, clock, after] = [Date.now(), await api('GET', `${controlPath}/clocks/cluster`), Date.now()];
    const now = Date.parse(clock.status.now);
    const times = [
      ...written.map(({ metadata }) => metadata.creationTimestamp),
      ...nodes.map(({ status }) => status.conditions?.at(-1)?.lastHeartbeatTime ?? ''),
    ];
    // Services that a restore restarts write before a paused clock is set back.
    if (!clock.spec.paused)
      assert.deepEqual(
        times.filter((time) => Date.parse(time) > now + 60_000),
        [],
        'the clock is behind stored objects',
      );
    const snapshots = saved.map(({ metadata }) => metadata.name);
    return {
      values,
      version,
      replicas: spec.replicas,
      generation,
      snapshots,
      isPaused: clock.spec.paused && !isVirtual,
      now,
      real: [before, after],
    };
  }

  private async checkWorkloads(): Promise<void> {
    const readiness = async (path: string) =>
      (await this.subject.api('GET', path)).items.map(
        ({ status }: Pod) => status.conditions?.find(({ type }) => type === 'Ready')?.status,
      );
    const [nodes, pods] = [await readiness('/api/v1/nodes'), await readiness('/api/v1/namespaces/default/pods')];
    const ready = (count: number) => Array(count).fill('True');
    assert.deepEqual({ nodes, pods }, { nodes: ready(this.sequence.nodes), pods: ready(this.seen.replicas) });
  }

  /** Notes what the history must show of the step. */
  private async remember(step: Step, before: Observation, startedAt: number, isDone: boolean): Promise<void> {
    const { values, version, now, generation, isPaused } = this.seen;
    const mayBeLost = step.kill !== undefined || step.full !== undefined;
    if (generation !== before.generation) [this.marks, this.entries] = [[], []];
    const isEntry = ['advance', 'restore', 'fault', 'upgrade', 'fork', 'import'].includes(step.do);
    const togglesPause = step.do === (isPaused ? 'pause' : 'resume') && isPaused !== before.isPaused;
    if (isDone && step.full === undefined && (isEntry || togglesPause)) this.entries.push(step.do);
    for (const mark of this.marks) mark.mayBeLost ||= mayBeLost;
    // A time that comes again means its newer occurrence.
    const margin = this.subject.elapsed() - startedAt + 30_000;
    if (step.do === 'restore') for (const time of [before.now, now]) this.forgetTimes(time - margin, time + margin);
    else this.forgetTimes(before.now, now + margin);
    if (step.do === 'advance' && !mayBeLost)
      this.marks.push({ when: new Date(Math.round((before.now + now) / 2)).toISOString(), values, version, mayBeLost });
    if (step.do !== 'write') return;
    const { resourceVersion } = (await this.subject.api('GET', configMaps)).metadata;
    this.marks.push({ when: Number(resourceVersion), values, version, mayBeLost });
  }

  private forgetTimes(from: number, to: number): void {
    this.marks = this.marks.filter(
      ({ when }) => typeof when === 'number' || Date.parse(when) < from || Date.parse(when) > to,
    );
  }

  private async checkHistory(): Promise<void> {
    const { subject, marks } = this;
    const [oldest, byTime] = [
      marks.find(({ when }) => typeof when === 'number'),
      marks.findLast(({ when }) => typeof when === 'string'),
    ];
    for (const { when, mayBeLost, ...expected } of [oldest ?? [], byTime ?? []].flat()) {
      this.transcript.push(`  at ${when}`);
      const shown = await subject.at(when, contentOf).catch((error: unknown) => {
        if (!mayBeLost || !/not recorded|the recording|gap/.test(errorMessage(error))) throw error;
      });
      if (shown) assert.deepEqual(shown, expected);
    }
    const missing = [...this.entries];
    for (const { kind, user } of await subject.operations())
      if (kind === missing[0] && /admin/.test(user)) missing.shift();
    assert.deepEqual(missing, [], `the history lacks the entry for ${missing[0]}`);
  }
}

async function contentOf(api: Api): Promise<Pick<State, 'values' | 'version'>> {
  const items: ConfigMap[] = (await api('GET', `${configMaps}?labelSelector=app`)).items;
  const { major, minor } = await api('GET', '/version');
  return {
    values: Object.fromEntries(items.map(({ metadata, data }) => [metadata.name, data?.value ?? ''])),
    version: `${major}.${minor}`,
  };
}
