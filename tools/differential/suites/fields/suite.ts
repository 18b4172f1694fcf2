import type { Script, Suite } from '../../run/suite.ts';
import { Plan } from './plan.ts';
import { SampleRun } from './sample-run.ts';
import { readSamples } from './samples.ts';
import { serviceAllocation } from './service-allocation.ts';
import { workloadScripts } from './workloads/scripts.ts';

/** Valid objects of the built-in kinds, with mistakes that are generated from the API facts. */
export const fields: Suite = {
  name: 'fields',
  scripts(scale) {
    const samples = readSamples();
    let plan: Plan | undefined;
    const generated = samples.map(
      (sample): Script => ({
        name: sample.title,
        run(session) {
          plan ??= new Plan(samples);
          return new SampleRun(sample, session).run(plan.picked(sample), plan.cases(sample, scale, session.dice));
        },
      }),
    );
    return [...generated, serviceAllocation, ...workloadScripts()];
  },
};
