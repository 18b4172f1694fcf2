import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const productFolder = fileURLToPath(new URL('../../node_modules/.cache/orrery/product', import.meta.url));
/** One script that holds all packages; `loadEntry` runs it. */
export const productBundle = join(productFolder, 'product.js');
