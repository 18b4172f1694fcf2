import { join } from 'node:path';

/** Where bundles are written. A release keeps the paths of the checkout, so that modules find their files in both. */
export interface Destination {
  /** What corresponds to the root of the checkout. */
  readonly folder: string;
  /** The package or an image: minified, without source maps, and with no sources or `node_modules` beside it. */
  readonly isRelease: boolean;
}

export const checkout: Destination = { folder: join(import.meta.dirname, '../..'), isRelease: false };

export const releaseIn = (folder: string): Destination => ({ folder, isRelease: true });

/** Where the launcher looks for the programs, relative to a destination's folder. */
export const programsFolder = 'apps/orrery/dist/programs';
