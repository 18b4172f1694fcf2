export interface RequestHead {
  readonly host?: string | undefined;
  readonly origin?: string | undefined;
  readonly cookie?: string | undefined;
}

const loopbackNames = ['localhost', '127.0.0.1', '[::1]'];
const hostHeader = /^([a-z0-9.-]+|\[[0-9a-f:]+\])(?::(\d{1,5}))?$/i;

/** Against DNS rebinding. Any port is allowed, since a forwarded one differs from ours. */
export function isAllowedHost({ host = '' }: RequestHead, allowedHosts: readonly string[]): boolean {
  const name = hostHeader.exec(host)?.[1]?.toLowerCase();
  return name !== undefined && (loopbackNames.includes(name) || allowedHosts.includes(name));
}

/** Against requests from other sites, and from other ports of this one, which `SameSite` lets through. */
export function isSameOrigin({ host, origin }: RequestHead): boolean {
  return host !== undefined && (origin === `http://${host}` || origin === `https://${host}`);
}

export function sessionIdOf(head: RequestHead): string | undefined {
  const prefix = `${cookieName(head)}=`;
  const cookies = head.cookie?.split(';').map((cookie) => cookie.trim());
  return cookies?.find((cookie) => cookie.startsWith(prefix))?.slice(prefix.length);
}

/** The value of `Set-Cookie`; without an id it removes the cookie. */
export function sessionCookie(head: RequestHead, id?: string): string {
  const secure = head.origin?.startsWith('https:') ? ['Secure'] : [];
  const expiry = id === undefined ? ['Max-Age=0'] : [];
  return [`${cookieName(head)}=${id ?? ''}`, 'Path=/api', 'HttpOnly', 'SameSite=Strict', ...secure, ...expiry].join(
    '; ',
  );
}

/** Browsers share cookies between the ports of a host. */
function cookieName({ host = '' }: RequestHead): string {
  return `orrery-session-${hostHeader.exec(host)?.[2] ?? 'default'}`;
}

export function contentSecurityPolicy(styleNonce: string): string {
  return [
    "default-src 'none'",
    "script-src 'self'",
    `style-src 'self' 'nonce-${styleNonce}'`,
    "img-src 'self' data:",
    "connect-src 'self'",
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
  ].join('; ');
}
