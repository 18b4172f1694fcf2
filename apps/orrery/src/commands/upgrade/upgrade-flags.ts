import type { Flags } from '../../command-line/command.ts';
import { timeoutFlag } from '../../command-line/option-values.ts';

export const upgradeFlags = {
  'kubernetes-version': {
    value: 'VERSION',
    about: 'also move to this later Kubernetes version; the cluster may be stopped',
  },
  'all-hosts': { about: 'then upgrade each other host in turn, to the package that is installed there' },
  config: { value: 'FILE', about: 'on a server: also change to this specification, and go back if that fails' },
  instance: { value: 'INSTANCE', about: 'with --processes: run only this instance of this host with this build' },
  ...timeoutFlag('15m'),
} satisfies Flags;
