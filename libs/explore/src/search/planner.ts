import { after, type ObservedSample, observedSample, observedSamples } from '../plans/observed-samples.ts';
import { planTrials } from '../plans/plan-trials.ts';
import { situationTrials } from '../plans/situation-trials.ts';
import type { GeneratedUpdate, TrialKind, TrialPlan } from '../plans/trial-plan.ts';
import type { Step } from '../scenario/scenario.ts';
import { fieldEdits } from '../updates/field-trials.ts';
import { type SampleChange, sampleChanges } from '../updates/sample-changes.ts';
import { type Content, manifestWith } from '../updates/sample-content.ts';
import { halves, type ScreeningResult } from '../updates/screening.ts';
import type { Course } from './course.ts';
import { SampleScreenings } from './sample-screenings.ts';
import type { TrialQueue } from './trial-queue.ts';

export interface PlannerOptions {
  readonly kinds: readonly TrialKind[];
  readonly seed: number;
  onNote(text: string): void;
}

/** Of all samples together. A schema can have thousands, and the core plan has to finish. */
const coreChangesMax = 120;
/** Trials of faults that come before the screenings, so that a short budget has some. */
const leadingCount = 4;

/** Fills the queue: from the baseline, and then from the updates that screenings generate. */
export class Planner {
  prunedCount = 0;
  /** By kind, the fields of its update. */
  readonly updates: Record<string, string[]> = {};
  /** Why a part of the core plan could not be planned. */
  readonly gaps: string[] = [];

  /** `begin` learns the baseline of an update, and resolves to why not. */
  constructor(
    private readonly options: PlannerOptions,
    private readonly queue: TrialQueue,
    private readonly begin: (update: GeneratedUpdate) => Promise<Course | string>,
  ) {}

  plan(course: Course): void {
    const samples = observedSamples(course.scenario, course.calm);
    this.planFaults(course, samples);
    if (!this.options.kinds.includes('field')) return;
    if (samples.length === 0) this.options.onNote('There are no field trials: no sample is a custom resource.');
    for (const sample of samples) {
      this.planScreenings(course, sample, samples.length);
      this.queue.add('field', fieldTrials(sample));
    }
  }

  private planScreenings(course: Course, sample: ObservedSample, sampleCount: number): void {
    const changes = sampleChanges(sample.content, sample.schema, sample.namespaces);
    const screenings = new SampleScreenings(this.queue, sample);
    const isStuck = course.diagnosis.doubts[sample.step] === 'stuck';
    if (isStuck) this.gaps.push(`${sample.object.kind} gets no update, because the baseline looks stuck`);
    const count = isStuck ? 0 : Math.ceil(coreChangesMax / sampleCount);
    screenings.generateUpdate(changes.slice(0, count), (result) => this.planUpdate(sample, screenings, result));
    screenings.probe('further screening', changes.slice(count));
  }

  private planFaults({ scenario, calm, update }: Course, samples: readonly ObservedSample[]): void {
    const {
      queue,
      options: { kinds, seed },
    } = this;
    // Skipping a generated state need not end the same: it may have left a PVC.
    const faults = kinds.filter((kind) => !update || kind !== 'missed-states');
    const { plans, mixes, prunedCount } = planTrials(scenario, calm, faults, seed, update ? update.after + 1 : 0);
    const situations = kinds.includes('situation') ? situationTrials(samples, calm, !update) : [];
    const suffix = `"${update?.steps[0]?.name}"`;
    const inCourse = (some: readonly TrialPlan[]) =>
      some.map((plan) =>
        update
          ? { ...plan, update, name: plan.name.endsWith(suffix) ? plan.name : `${plan.name}, with ${suffix}` }
          : plan,
      );
    const core = plans.filter(({ isCore }) => isCore);
    queue.add('first', inCourse([...core.slice(0, leadingCount), ...situations]));
    queue.add('core', inCourse(core.slice(leadingCount)));
    queue.add('further fault', inCourse([...plans.filter(({ isCore }) => !isCore), ...mixes]));
    this.prunedCount += prunedCount;
  }

  private async planUpdate(
    sample: ObservedSample,
    screenings: SampleScreenings,
    { update: patches, effective = [] }: Partial<ScreeningResult>,
  ): Promise<void> {
    const { object, step } = sample;
    if (!patches) return void this.gaps.push(`no update of ${object.kind} ends ready`);
    const stepOf = (verb: string, patch: Content | undefined): Step[] =>
      patch ? [{ name: `${verb} ${object.kind}`, action: 'patch', objects: [manifestWith(object, patch)] }] : [];
    const update = { after: step, steps: [...stepOf('update', patches.patch), ...stepOf('revert', patches.revert)] };
    const course = await this.begin(update);
    if (typeof course === 'string')
      return void this.gaps.push(`the generated update of ${object.kind} fails without any fault: ${course}`);
    // A screening takes only a quick look, and may miss a late refusal.
    if (course.diagnosis.doubts[step + 1] === 'stuck') {
      if (effective.length <= 1) return void this.gaps.push(`no update of ${object.kind} ends ready`);
      return screenings.combine(halves(effective)[0] ?? [], (result) => this.planUpdate(sample, screenings, result));
    }
    const fields = [...new Set(effective.map(({ field }) => field))];
    this.updates[object.kind] = fields;
    const updated = observedSample(course.scenario, course.calm, object, step + 1);
    this.planFaults(course, updated ? [updated] : []);
    if (!updated) return;
    // The fields of a section that the sample lacks could only be set so far, and not changed.
    const sectionOf = (field: string) => /^(spec\.|metadata\.)?[^.[]*/.exec(field)?.[0];
    const isNear = ({ field }: SampleChange) => fields.some((one) => sectionOf(one) === sectionOf(field));
    new SampleScreenings(this.queue, updated, update).probe(
      'further screening',
      sampleChanges(updated.content, updated.schema, updated.namespaces).filter(isNear),
    );
  }
}

function fieldTrials(sample: ObservedSample): TrialPlan[] {
  const { object, content, schema } = sample;
  return fieldEdits(manifestWith(object, content), schema.properties?.spec ?? {}).map(({ rank: _, ...field }) => ({
    name: `field ${object.kind} ${field.field}`,
    ...after(sample),
    field,
  }));
}
