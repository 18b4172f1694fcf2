import { fileURLToPath } from 'node:url';

/** The bundle of this program, for Node to run. */
export const ownProgram = fileURLToPath(new URL('../programs/orrery.js', import.meta.url));

/** The script that people start; it turns the compile cache on before it loads the bundle. */
export const ownCommand = fileURLToPath(new URL('../../bin/orrery.js', import.meta.url));
