/** Alert rules and boards, and the labels that they select. Loads no service. */
export { alerts, ruleGroups, ruleTests } from './monitoring/alerts/rule-files.ts';
export { boardFiles } from './monitoring/boards/board-files.ts';
export { jobOf, metricsPathsOf, serviceLabel } from './monitoring/target-labels.ts';
