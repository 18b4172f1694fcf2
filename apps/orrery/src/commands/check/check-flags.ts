import type { Flags } from '../../command-line/command.ts';
import { clusterFlags, releaseFlags } from '../../options/up-flags.ts';
import { verdicts } from './finding.ts';

export const checkFlags = {
  ...releaseFlags,
  'kubernetes-version': { value: 'LIST', about: 'versions and ranges: 1.33,1.36..1.38 (default: all)' },
  'runtime-config': clusterFlags['runtime-config'],
  values: { value: 'FILE', multiple: true, about: 'values for the charts; repeatable' },
  filename: {
    short: 'f',
    value: 'FILE',
    multiple: true,
    about: 'with a chart, the same as --values; otherwise a PATH',
  },
  'ci-values': { about: 'check a chart once with each of its ci/*-values.yaml' },
  namespace: {
    short: 'n',
    value: 'NAMESPACE',
    default: 'default',
    about: 'of the releases, and of objects that name none',
  },
  set: { value: 'KEY=VALUE', multiple: true, about: 'a value for the charts; repeatable' },
  'api-versions': {
    value: 'LIST',
    about: 'APIs that the charts see besides the built-in ones: monitoring.coreos.com/v1',
  },
  'fail-on': {
    value: 'LIST',
    about: `exit with 1 only for some of ${verdicts.join(', ')} (default: all)`,
  },
} satisfies Flags;
