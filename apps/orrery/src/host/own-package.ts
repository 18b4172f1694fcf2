import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The package's `dist`, or the root of a checkout. */
export const ownRoot = fileURLToPath(new URL('../../../..', import.meta.url));

/** The bundle of this program, for Node to run. */
export const ownProgram = fileURLToPath(new URL('../programs/orrery.js', import.meta.url));

/** The script that people start; it turns the compile cache on before it loads the bundle. */
export const ownCommand = join(ownRoot, 'apps/orrery/bin/orrery.js');
