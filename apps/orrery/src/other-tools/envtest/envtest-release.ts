import type { ReleaseChoice } from '@orrery/api/basics';
import { releaseOptions } from '../../options/up-options.ts';
import type { Choice } from './presets.ts';
import type { ApiServerFlags } from './upstream-flags.ts';

/** The API server's flags override the environment, and that overrides `orrery envtest`. Throws `UsageError`. */
export function envtestRelease(
  values: Choice,
  environment: Readonly<Record<string, string | undefined>>,
  flags?: ApiServerFlags,
): ReleaseChoice {
  const emulated = flags?.text('emulated-version')?.replace(/^kube=/, '');
  return releaseOptions({
    'kubernetes-version': emulated ?? (environment.ORRERY_ENVTEST_KUBERNETES_VERSION || values['kubernetes-version']),
    'feature-gates': [...(values['feature-gates'] ?? []), ...(flags?.all('feature-gates') ?? [])],
  });
}
