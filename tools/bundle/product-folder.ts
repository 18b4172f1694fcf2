import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cachedDataVersionTag } from 'node:v8';

export const productFolder = fileURLToPath(new URL('../../node_modules/.cache/orrery/product', import.meta.url));
/** One script that holds all packages; `productPackage` runs it. */
export const productBundle = join(productFolder, 'product.js');
/** V8 takes a cache only under the version and flags that it was made with. */
export const productCodeCache = join(productFolder, `code-caches/${cachedDataVersionTag()}`);
