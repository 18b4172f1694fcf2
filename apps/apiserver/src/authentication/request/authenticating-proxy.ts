import { commonNameOf } from '../certificates/certificate-user.ts';
import type { PresentedCertificate } from '../certificates/presented-certificate.ts';
import type { TrustedAuthorities } from '../certificates/trusted-authorities.ts';
import type { UserInfo } from '../user-info.ts';
import { decodedKey } from './header-text.ts';

/** Headers in which a proxy names the user, by upstream's flags `--requestheader-…`; their case counts for nothing. */
export interface ProxyHeaders {
  /** The first one with a value counts. */
  readonly usernameHeaders: readonly string[];
  readonly uidHeaders: readonly string[];
  /** All values of all of them. */
  readonly groupHeaders: readonly string[];
  readonly extraHeaderPrefixes: readonly string[];
}

export interface ProxyTrust extends ProxyHeaders {
  /** Common names that a proxy may have; none: any certificate of its authority will do. */
  readonly allowedNames: readonly string[];
}

/** A proxy that authenticates users by itself and is believed because of its certificate. */
export class AuthenticatingProxy {
  constructor(
    private readonly trust: ProxyTrust,
    private readonly authorities: TrustedAuthorities,
  ) {}

  /** `undefined` where the proxy names nobody; a text tells why it is not believed. */
  authenticate(
    presented: PresentedCertificate,
    headers: () => readonly (readonly [name: string, value: string])[],
  ): UserInfo | string | undefined {
    const verdict = this.authorities.verify(presented);
    if (verdict.certificate === undefined) return verdict.problem;
    const name = commonNameOf(verdict.certificate);
    const { allowedNames } = this.trust;
    if (allowedNames.length > 0 && !allowedNames.includes(name)) {
      return `x509: subject with cn=${name} is not in the allowed list`;
    }
    return userOfHeaders(this.trust, headers());
  }
}

/** `headers`: names in lower case. */
function userOfHeaders(
  wanted: ProxyHeaders,
  headers: readonly (readonly [name: string, value: string])[],
): UserInfo | undefined {
  const valuesOf = (names: readonly string[]): string[] =>
    names.flatMap((wantedName) =>
      headers.filter(([name, value]) => name === wantedName.toLowerCase() && value !== '').map(([, value]) => value),
    );
  const [name] = valuesOf(wanted.usernameHeaders);
  if (name === undefined) return undefined;
  const [uid] = valuesOf(wanted.uidHeaders);
  const extra = extraOf(wanted.extraHeaderPrefixes, headers);
  return {
    name,
    ...(uid !== undefined && { uid }),
    groups: valuesOf(wanted.groupHeaders),
    ...(extra.size > 0 && { extra: Object.fromEntries(extra) }),
  };
}

export function extraOf(
  prefixes: readonly string[],
  headers: readonly (readonly [name: string, value: string])[],
): Map<string, string[]> {
  const extra = new Map<string, string[]>();
  for (const prefix of prefixes.map((text) => text.toLowerCase())) {
    for (const [name, value] of headers) {
      if (!name.startsWith(prefix)) continue;
      const key = decodedKey(name.slice(prefix.length));
      extra.set(key, [...(extra.get(key) ?? []), value]);
    }
  }
  return extra;
}
