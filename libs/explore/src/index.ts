export { type TrialKind, trialKinds } from './plans/trial-plan.ts';
export { readScenario } from './scenario/read-scenario.driver.ts';
export { ExploreError } from './scenario/scenario.ts';
export { Exploration } from './search/exploration.ts';
export { FindingFiles, readPlan } from './search/finding-files.driver.ts';
export { type ExploreReport, junitOf, summaryOf } from './search/report.ts';
export { serveTrials } from './search/serve-trials.driver.ts';
