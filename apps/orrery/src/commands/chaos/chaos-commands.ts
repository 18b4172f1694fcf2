import { type Command, onRunningCluster, standalone } from '../../command-line/command.ts';
import { controllerFlags, experimentFlags, injectFlags, reachFlags, sweepFlags } from './chaos-flags.ts';

const faults = () => import('./fault-commands.ts');
const experiments = () => import('./experiment-commands.driver.ts');

export const chaosCommands: readonly Command[] = [
  onRunningCluster({
    name: 'chaos inject',
    operands: ['FAULT', '[FIELD=VALUE...]'],
    summary: 'inject a fault and wait until it expires; chaos library lists the kinds',
    examples: [
      'orrery chaos inject partition service=scheduler duration=1m',
      'orrery chaos inject api-error service=apiserver rate=30%',
      'orrery chaos inject api-error user=operator resource=cronjobs/status verb=update count=1',
      'orrery chaos inject kill podLabels=app=web count=1 every=10s times=6',
    ],
    flags: injectFlags,
    run: async (call) => (await faults()).inject(call),
  }),
  onRunningCluster({
    name: 'chaos list',
    summary: 'list active faults',
    flags: reachFlags,
    run: async (call) => (await faults()).list(call),
  }),
  onRunningCluster({
    name: 'chaos end',
    summary: 'clear active faults',
    flags: reachFlags,
    run: async (call) => (await faults()).end(call),
  }),
  standalone({
    name: 'chaos library',
    operands: ['[EXPERIMENT]'],
    summary: 'list fault kinds and built-in experiments, or print one as YAML',
    run: async (call) => (await experiments()).library(call),
  }),
  onRunningCluster({
    name: 'chaos run',
    operands: ['EXPERIMENT'],
    summary:
      'run a built-in experiment, or those in a file; exits with 1 if one fails, and with 3 if one is inconclusive',
    examples: ['orrery chaos run scheduler-gone --report report.html', 'orrery chaos run ./mine.yaml --seed 7'],
    flags: experimentFlags,
    inDocker: ([name = '']) => ({ inputs: /[./\\]/.test(name) ? [0] : [], outputs: ['report', 'recording', 'junit'] }),
    run: async (call) => (await experiments()).run(call),
  }),
  onRunningCluster({
    name: 'chaos sweep',
    operands: ['[SERVICE...]'],
    summary: 'kill, freeze and partition each service in turn, and list what stopped or was lost',
    examples: [
      'orrery chaos sweep --report report.html',
      'orrery chaos sweep storage scheduler --duration 5s',
      'orrery chaos sweep --all-faults --report matrix.html',
      'orrery chaos sweep apiserver dns --faults freeze,delay',
      'orrery chaos sweep website-operator --all-faults --with experiment.yaml --junit sweep.xml',
      'orrery chaos sweep user=system:serviceaccount:default:operator --with experiment.yaml',
    ],
    flags: sweepFlags,
    inDocker: { inputs: ['with'], outputs: ['report', 'junit'] },
    run: async (call) => (await import('./sweep-command.driver.ts')).sweepCommand(call),
  }),
  onRunningCluster({
    name: 'chaos controller',
    summary: 'install the Experiment CRD and run its objects until Ctrl-C',
    flags: controllerFlags,
    run: async (call) => (await experiments()).controller(call),
  }),
  onRunningCluster({
    name: 'chaos report',
    operands: ['EXPERIMENT', 'FILE'],
    summary: "write the report of an Experiment's last run, as HTML",
    flags: reachFlags,
    inDocker: { outputs: [1] },
    run: async (call) => (await experiments()).report(call),
  }),
];
