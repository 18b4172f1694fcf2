import { join } from 'node:path';

export const productFolder = join(import.meta.dirname, '../../node_modules/.cache/orrery/product');
/** One script that holds all packages; `loadProduct` runs it. */
export const productBundle = join(productFolder, 'product.js');
export const productCodeCache = join(productFolder, 'product.cache');
