import type { FlagGroups, Flags } from '../../command-line/command.ts';
import { localBinaryFlags } from '../../options/local-binary-flags.ts';

/** Where real nodes get images from. */
export const imageFlags = {
  'image-archive': {
    value: 'FILE',
    multiple: true,
    about: 'images for real containers, as from docker save; repeatable',
  },
  'runtime-config': { value: 'FILE', about: 'a container-runtime.json, with mirrors and insecure registries' },
} satisfies Flags;

export const containerFlags = {
  containers: { value: 'simulated|runc', about: 'runc: pods run their real images (default: simulated)' },
  ...imageFlags,
} satisfies Flags;

export const imageFlagNames = ['image-archive', 'runtime-config'] as const;

export const exploreFlags = {
  deploy: {
    value: 'PATH',
    multiple: true,
    about:
      "a kustomization, chart or manifests, whose Deployment's pod runs the command\nnone: run it on the host (default: config/default, where that works)",
  },
  deployment: { value: 'NAME[/CONTAINER]', about: "the operator's, if there are several" },
  values: { value: 'FILE', multiple: true, about: 'values for the chart; repeatable' },
  set: { value: 'KEY=VALUE', multiple: true, about: 'a value for the chart; repeatable' },
  'inherit-env': {
    value: 'LIST',
    multiple: true,
    about: "variables that the operator gets from this shell, besides the toolchains'; repeatable",
  },
  ...localBinaryFlags,
  ...containerFlags,
  manifests: {
    value: 'PATH',
    multiple: true,
    about: "CRDs, RBAC and sample objects (default: a kubebuilder project's)",
  },
  steps: {
    value: 'FILE',
    about: 'steps, checks and settings as YAML (default: create, delete and recreate the samples)',
  },
  'kubernetes-version': { value: 'VERSION', about: "such as 1.33 or 1.36 (default: a replayed plan's, or 1.38)" },
  budget: { value: 'DURATION', default: '10m', about: 'for the whole run; running trials are abandoned' },
  jobs: {
    value: 'N',
    about: 'parallel trials (default: one more than there are CPUs, up to 8,\nand more while some only wait)',
  },
  only: { value: 'LIST', about: 'only these kinds of trials: kill-after-write,field' },
  without: { value: 'LIST', about: 'all kinds of trials but these' },
  shard: { value: 'I/N', about: 'run only part I of N of the trials, such as 2/4' },
  strict: {
    isOnByDefault: true,
    about: 'exit with 3 if the run is inconclusive (default; with --strict=false it only warns)',
  },
  'require-core': { about: 'the run is inconclusive unless its core plan completes' },
  accepted: { value: 'FILE', about: 'known findings that do not fail the run' },
  'fail-fast': { about: 'stop after the first finding' },
  seed: { value: 'NUMBER', default: '1', about: 'decides the mixes of faults' },
  'quiet-period': {
    value: 'DURATION',
    default: '200ms',
    about: 'the operator is idle after so long without activity',
  },
  'requeue-wait': { value: 'DURATION', default: '5s', about: 'how long the operator may sleep before its next change' },
  timeout: { value: 'DURATION', default: '1m', about: "for the operator's start, and for each step" },
  output: { value: 'DIR', default: 'orrery-findings', about: 'where findings are saved' },
  junit: { value: 'FILE', about: 'write a JUnit report' },
  replay: { value: 'FILE', about: 'run only the saved plan of a finding' },
} satisfies Flags;

export const exploreFlagGroups: FlagGroups<typeof exploreFlags> = {
  'Common options': ['steps', 'budget', 'replay', 'output', 'kubernetes-version'],
  'Run the operator': [
    'deploy',
    'deployment',
    'manifests',
    'values',
    'set',
    'inherit-env',
    'run',
    'run-env',
    'run-mode',
  ],
  'Real containers': ['containers', 'image-archive', 'runtime-config'],
  CI: ['require-core', 'strict', 'accepted', 'junit', 'shard', 'fail-fast'],
  Trials: ['only', 'without', 'seed', 'jobs', 'quiet-period', 'requeue-wait', 'timeout'],
};
