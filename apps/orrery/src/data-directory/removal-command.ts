import { quoted } from '../terminal/quoted.ts';

/** What every message names that advises deleting a data directory. Unlike `rm`, it stops the containers first, and never deletes through a mount. */
export function removalCommand(root: string): string {
  return `orrery down --remove --data ${quoted(root)}`;
}
