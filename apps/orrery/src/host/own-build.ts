import { ORRERY_VERSION } from '@orrery/service/version';

/** The bundler replaces it; it is not defined in code that runs from its sources. */
declare const ORRERY_COMMIT: string | undefined;

export interface Build {
  readonly version: string;
  /** Abbreviated, with `-dirty` after uncommitted changes; or `unknown`. */
  readonly commit: string;
}

export const ownBuild: Build = {
  version: ORRERY_VERSION,
  commit: typeof ORRERY_COMMIT === 'string' ? ORRERY_COMMIT : 'unknown',
};

export function buildText({ version, commit }: Build): string {
  return commit === 'unknown' ? version : `${version} (${commit})`;
}
