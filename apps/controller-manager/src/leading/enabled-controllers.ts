import { KubernetesRelease, type ReleaseChoice } from '@orrery/api/objects';
import { controllerGates, idleControllers, offByDefault } from '../config/controller-names.ts';
import { selectControllers } from '../config/controller-selection.ts';
import { controllers } from './controllers.ts';

/** The controllers that run with these entries of `--controllers`. Throws `UnknownControllerError`. */
export function enabledControllers(entries: readonly string[] | undefined, choice: ReleaseChoice = {}): string[] {
  const release = KubernetesRelease.of(choice);
  const off = new Set(offByDefault);
  for (const [name, gate] of controllerGates) if (release.has(gate)) off.delete(name);
  const known = [...new Set([...Object.keys(controllers), ...idleControllers])];
  return selectControllers(known, entries, off).filter((name) => name in controllers);
}
