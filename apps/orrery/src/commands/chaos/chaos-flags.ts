import { deploymentFlag, type Flags } from '../../command-line/command.ts';

export const reachFlags = {
  ...deploymentFlag,
  'bus-file': { value: 'FILE', about: 'target deployed services, over the bus that this file describes' },
} satisfies Flags;

export const injectFlags = {
  ...reachFlags,
  seed: { value: 'NUMBER', about: "random seed (default: the experiment's, or 1)" },
  strict: { isOnByDefault: true, about: 'exit with 1 unless the fault strikes (default true)' },
} satisfies Flags;

export const experimentFlags = {
  ...injectFlags,
  recording: { value: 'FILE', about: "afterwards, save the cluster's history for orrery dashboard FILE" },
  report: { value: 'FILE', about: 'write an HTML report' },
  junit: { value: 'FILE', about: 'write a JUnit report' },
  strict: {
    isOnByDefault: true,
    about:
      "a run is inconclusive if a fault never struck, or a failure may have been missed (default: the experiment's, or true)",
  },
} satisfies Flags;

export const sweepFlags = {
  ...reachFlags,
  'all-faults': { about: 'inject every fault that applies to a service, and measure how soon orrery why names it' },
  faults: { value: 'NAMES', about: 'as --all-faults, with only these faults, separated by commas' },
  with: { value: 'FILE', about: "as --all-faults, with this experiment's setup, changes and probes in each cell" },
  duration: {
    value: 'DURATION',
    about:
      'how long each freeze and partition lasts (default 20s); with --all-faults, the longest fault (default 30s);\nwith --with, each fault (default: until 4s after the last change)',
  },
  report: experimentFlags.report,
  junit: experimentFlags.junit,
  strict: {
    isOnByDefault: true,
    about: 'exit with 3 if a cell is inconclusive, as when its fault never struck (default true)',
  },
} satisfies Flags;

export const controllerFlags = {
  ...reachFlags,
  'allow-commands': { about: 'run the command probes of Experiments on this host' },
} satisfies Flags;
