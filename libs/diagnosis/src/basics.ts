/** Loads no rules for objects, so that `orrery status` starts at once. */
export type { Examination, ExaminedHost } from './services/examined-cluster.ts';
export { hasOwnTrouble } from './services/instance-signs.ts';
export { judgeServices } from './services/judge-services.ts';
export { serviceProblemLines } from './services/problem-lines.ts';
export { isNote, type ServiceProblem, type ServiceReason } from './services/service-problem.ts';
