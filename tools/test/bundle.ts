/** Makes the bundle's code cache for the runs of Jest that follow with the same flags of Node. */
import { bundleProduct } from '../bundle/bundle-product.ts';

await bundleProduct();
