import { defaultKubernetesVersion, kubernetesVersions } from '@orrery/api/basics';
import type { Flags } from '../command-line/command.ts';

export const versionRange = `${kubernetesVersions[0]} to ${kubernetesVersions.at(-1)}`;

export const releaseFlags = {
  'kubernetes-version': {
    value: 'VERSION',
    about: `${versionRange} (default for a new cluster: ${defaultKubernetesVersion})`,
  },
  'feature-gates': { value: 'LIST', multiple: true, about: "upstream's gates for API fields: ImageVolume=true,…" },
} satisfies Flags;
