import { idleControllers, offByDefault } from '../config/controller-names.ts';
import { selectControllers } from '../config/controller-selection.ts';
import { controllers } from './controllers.ts';

/** The controllers that run with these entries of `--controllers`. Throws `UnknownControllerError`. */
export function enabledControllers(entries: readonly string[] | undefined): string[] {
  const known = [...new Set([...Object.keys(controllers), ...idleControllers])];
  return selectControllers(known, entries, offByDefault).filter((name) => name in controllers);
}
