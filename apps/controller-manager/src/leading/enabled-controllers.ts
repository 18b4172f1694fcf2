import { defaultKubernetesVersion, KubernetesRelease, type ReleaseChoice } from '@orrery/api/objects';
import { controllerGates, idleControllers, offByDefault } from '../config/controller-names.ts';
import { selectControllers } from '../config/controller-selection.ts';
import { controllers } from './controllers.ts';

/** The controllers that run with these entries of `--controllers`. Throws `UnknownControllerError`. */
export function enabledControllers(
  entries: readonly string[] | undefined,
  { kubernetesVersion = defaultKubernetesVersion, featureGates }: ReleaseChoice = {},
): string[] {
  // Upstream's gates: a cluster that names no version has more of them on, but only to keep their fields.
  const release = KubernetesRelease.of({ kubernetesVersion, featureGates });
  const off = new Set(offByDefault);
  for (const [name, gate] of controllerGates) if (release.has(gate)) off.delete(name);
  const known = [...new Set([...Object.keys(controllers), ...idleControllers])];
  return selectControllers(known, entries, off).filter((name) => name in controllers);
}
