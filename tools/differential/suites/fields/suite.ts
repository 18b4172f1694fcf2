import type { Suite } from '../../run/suite.ts';
import { Plan } from './plan.ts';
import { SampleRun } from './sample-run.ts';
import { readSamples } from './samples.ts';

/** Valid objects of the built-in kinds, with mistakes that are generated from the API facts. */
export const fields: Suite = {
  name: 'fields',
  scripts(scale) {
    const samples = readSamples();
    let plan: Plan | undefined;
    return samples.map((sample) => ({
      name: sample.title,
      run(session) {
        plan ??= new Plan(samples);
        return new SampleRun(sample, session).run(plan.picked(sample), plan.cases(sample, scale, session.dice));
      },
    }));
  },
};
