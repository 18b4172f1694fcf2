export * from './catalogue/fault-catalogue.ts';
export * from './catalogue/fault-names.ts';
export * from './chaos.ts';
export {
  askOnBus,
  brokerInstance,
  type ChaosCluster,
  clusterOnBus,
  type Reply,
  type ServiceInstance,
  serviceInstance,
} from './cluster/chaos-cluster.ts';
export { dueAt, ExperimentController, runNamespaceOf } from './controller/experiment-controller.ts';
export { ChaosError } from './description/chaos-error.ts';
export { checkValue } from './description/check-value.ts';
export { checkExperiment, Experiment, type ExperimentSpec, type NamedExperiment } from './description/experiment.ts';
export { checkFault, type Fault, faultKinds } from './description/fault.ts';
export { faultOfWords, faultText } from './description/fault-words.ts';
export type { Probe } from './description/probe.ts';
export type * from './description/result.ts';
export { strikesText } from './description/result.ts';
export { readyExperiment, readyExperiments } from './library/ready-experiments.ts';
export { type JunitCase, junitXml } from './report/junit.ts';
export { html } from './report/markup.ts';
export { reportPage } from './report/report-page.ts';
export { matrixPage } from './sweep/matrix/matrix-page.ts';
export { matrixFaultsNamed } from './sweep/matrix/matrix-plan.ts';
export {
  isFailure,
  type Matrix,
  type MatrixCell,
  needsAttention,
  verdictOfCell,
  verdictOfMatrix,
} from './sweep/matrix/matrix-result.ts';
export { cellFindings, cellLine, matrixLines, matrixSummary, plannedCount } from './sweep/matrix/matrix-text.ts';
export { sweepMatrix } from './sweep/matrix/sweep-matrix.ts';
export { sweep } from './sweep/sweep.ts';
export { type SweepRow, sweepCells, sweepPage, sweepTable } from './sweep/sweep-table.ts';
