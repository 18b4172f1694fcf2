/** Alert rules and boards, and the labels that they select. Loads no service. */
export { alerts, ruleGroups, ruleTests } from './alerts/rule-files.ts';
export { boardFiles } from './boards/board-files.ts';
export { jobOf, metricsPathsOf, serviceLabel } from './target-labels.ts';
