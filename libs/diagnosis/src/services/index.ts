/** Loads no rules for objects, so that `orrery status` starts at once. */
export type { Examination, ExaminedHost } from './examined-cluster.ts';
export { judgeServices } from './judge-services.ts';
export { serviceProblemLines } from './problem-lines.ts';
export { isNote, type ServiceProblem, type ServiceReason } from './service-problem.ts';
