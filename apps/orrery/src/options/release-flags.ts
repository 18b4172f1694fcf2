import type { Flags } from '../command-line/command.ts';

export const releaseFlags = {
  'kubernetes-version': {
    value: 'VERSION',
    about: 'such as 1.33 or 1.38 (default for a new cluster: 1.36)',
  },
  'feature-gates': { value: 'LIST', multiple: true, about: "upstream's gates for API fields: ImageVolume=true,…" },
} satisfies Flags;
