import { isRecord } from '@orrery/api';
import { formatTime, type Milliseconds, tryParseJson } from '@orrery/runtime';
import type { Claims } from './claims-value.ts';

/** How far the clock of an issuer may be ahead. */
const notBeforeLeewayMs: Milliseconds = 60_000;
/** The last second that has a four-digit year. */
const secondsMax = 253_402_300_799;

/** The claims of a compact JWT, whose signature nobody has checked yet: good for choosing who checks it. `undefined`: the token is none. */
export function unverifiedClaims(token: string): Claims | undefined {
  const parts = token.split('.', 4);
  const [, payload = ''] = parts;
  return parts.length === 3 && /^[\w-]+$/.test(payload) ? claimsOf(Buffer.from(payload, 'base64url')) : undefined;
}

/** `''`: none. */
export function issuerOf(claims: Claims | undefined): string {
  return typeof claims?.iss === 'string' ? claims.iss : '';
}

export function claimsOf(payload: Uint8Array): Claims | undefined {
  const claims = tryParseJson(Buffer.from(payload).toString('utf8'));
  return isRecord(claims) ? claims : undefined;
}

/** Why a token whose signature holds is not for the API, or not now, in upstream's words. */
export function claimsProblem(claims: Claims, audiences: readonly string[], nowMs: Milliseconds): string | undefined {
  const { aud = [] } = claims;
  const [exp, nbf] = [claims.exp, claims.nbf].map(numberOf);
  const offered = [aud].flat();
  if (!offered.some((audience) => typeof audience === 'string' && audiences.includes(audience))) {
    return `oidc: expected audience in ${quotedList(audiences.toSorted())} got ${quotedList(offered)}`;
  }
  if (typeof exp !== 'number' || exp * 1000 < nowMs) return `oidc: token is expired (Token Expiry: ${timeText(exp)})`;
  if (nbf === undefined || nbf === null) return undefined;
  if (typeof nbf === 'number' && nbf * 1000 <= nowMs + notBeforeLeewayMs) return undefined;
  return `oidc: current time ${timeText(nowMs / 1000)} before the nbf (not before) time: ${timeText(nbf)}`;
}

/** Go reads a JSON number also from a string. */
function numberOf(claim: unknown): unknown {
  return typeof claim === 'string' && /^-?\d+(\.\d+)?(e[+-]?\d+)?$/i.test(claim) ? Number(claim) : claim;
}

/** Seconds since the epoch; what is no time stays as it is. */
function timeText(seconds: unknown): string {
  const isTime = typeof seconds === 'number' && Math.abs(seconds) < secondsMax;
  return isTime ? formatTime(seconds * 1000) : String(seconds);
}

export function quotedList(values: readonly unknown[]): string {
  return `[${values.map((value) => JSON.stringify(value)).join(' ')}]`;
}
