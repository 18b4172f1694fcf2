/** What a TokenRequest asks for, and what the server allows. */
export interface WantedToken {
  readonly expirationSeconds: number;
  readonly isPodBound: boolean;
  readonly audiences: readonly string[];
  readonly apiAudiences: readonly string[];
  /** `--service-account-max-token-expiration`; 0: any. */
  readonly secondsMax?: number;
}

export interface TokenLife {
  /** What the client is told: `spec.expirationSeconds`, and the end of it in `status`. */
  readonly toldSeconds: number;
  /** When the token really ends. */
  readonly lifeSeconds: number;
  /** After so many seconds its use is noted: the client should have asked for a new one. */
  readonly warnAfterSeconds?: number;
  readonly warnings: readonly string[];
}

/** The life that admission asks for in pods that mount a token without having asked for it: clients of old read it only once. */
const injectedSeconds = 3_607;
const extendedSeconds = 365 * 24 * 60 * 60;

export function tokenLife(wanted: WantedToken): TokenLife {
  const { expirationSeconds: asked, isPodBound, audiences, apiAudiences, secondsMax = 0 } = wanted;
  const isCut = secondsMax > 0 && asked > secondsMax;
  const toldSeconds = isCut ? secondsMax : asked;
  const warnings = isCut ? [`requested expiration of ${asked} seconds shortened to ${secondsMax} seconds`] : [];
  const isForApi = audiences.every((audience) => apiAudiences.includes(audience));
  if (!isPodBound || toldSeconds !== injectedSeconds || !isForApi) {
    return { toldSeconds, lifeSeconds: toldSeconds, warnings };
  }
  return {
    toldSeconds,
    lifeSeconds: Math.min(extendedSeconds, secondsMax || extendedSeconds),
    warnAfterSeconds: toldSeconds,
    warnings,
  };
}
