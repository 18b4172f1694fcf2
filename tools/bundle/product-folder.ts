import { join } from 'node:path';
import { cachedDataVersionTag } from 'node:v8';

export const productFolder = join(import.meta.dirname, '../../node_modules/.cache/orrery/product');
/** One script that holds all packages; `loadProduct` runs it. */
export const productBundle = join(productFolder, 'product.js');
/** V8 takes a cache only under the version and flags that it was made with. */
export const productCodeCache = join(productFolder, `code-caches/${cachedDataVersionTag()}`);
