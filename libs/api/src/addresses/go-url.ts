import { isIpv6 } from './ip-address.ts';

/** As Go's `net/url` takes a URL apart, without unescaping. WHATWG's `URL` accepts and rejects other texts. */
export interface GoUrl {
  readonly scheme: string;
  readonly user: string | undefined;
  /** With the port. */
  readonly host: string;
  readonly path: string;
  readonly query: string;
  readonly fragment: string;
}

/** Go's `url.Parse`: the parts, or what is wrong. */
export function parseGoUrl(text: string): GoUrl | string {
  const [before, fragment] = cutAt(text, '#');
  const url = parse(before, false);
  return typeof url === 'string' ? url : (escapeProblem(fragment) ?? { ...url, fragment });
}

/** Go's `url.ParseRequestURI`: an absolute URL or path, in which `#` starts no fragment. */
export function parseRequestUri(text: string): GoUrl | string {
  return text === '' ? 'empty url' : parse(text, true);
}

function parse(text: string, isRequest: boolean): GoUrl | string {
  if (/[^ -~\x80-\uffff]/.test(text)) return 'net/url: invalid control character in URL';
  if (text.startsWith(':')) return 'missing protocol scheme';
  const [prefix = '', scheme = ''] = /^([a-z][a-z0-9+.-]*):/i.exec(text) ?? [];
  const [rest, query] = cutAt(text.slice(prefix.length), '?');
  const url = { scheme: scheme.toLowerCase(), user: undefined, host: '', path: rest, query, fragment: '' };
  if (!rest.startsWith('/') && text !== '*') {
    if (scheme !== '') return { ...url, path: '' };
    if (isRequest) return 'invalid URI for request';
    if (/^[^/]*:/.test(rest)) return 'first path segment in URL cannot contain colon';
  }
  const hasAuthority = rest.startsWith('//') && (scheme !== '' || !(isRequest || rest.startsWith('///')));
  return hasAuthority ? withAuthority(url) : (escapeProblem(rest) ?? url);
}

function withAuthority(url: GoUrl): GoUrl | string {
  const [authority] = cutAt(url.path.slice(2), '/');
  const at = authority.lastIndexOf('@');
  const [user, host, path] = [
    authority.slice(0, Math.max(0, at)),
    authority.slice(at + 1),
    url.path.slice(2 + authority.length),
  ];
  const userProblem = /[^\w.:~!$&'()*+,;=%@-]/.test(user) ? 'net/url: invalid userinfo' : escapeProblem(user);
  return (
    hostProblem(host) ?? userProblem ?? escapeProblem(path) ?? { ...url, user: at < 0 ? undefined : user, host, path }
  );
}

function hostProblem(host: string): string | undefined {
  const [open, close] = [host.lastIndexOf('['), host.lastIndexOf(']')];
  if (open >= 0 && close < 0) return "missing ']' in host";
  const portStart = open >= 0 ? close + 1 : host.lastIndexOf(':');
  const port = portStart < 0 ? '' : host.slice(portStart);
  if (!/^(:\d*)?$/.test(port)) return `invalid port ${JSON.stringify(port)} after host`;
  if (open >= 0) return isIpv6(cutAt(host.slice(open + 1, close), '%25')[0]) ? undefined : 'invalid IP-literal';
  const [odd] = /%(?!25|[89a-f][0-9a-f]).{0,2}|[ #\\^`{|}]/i.exec(host) ?? [];
  if (odd === undefined) return undefined;
  return odd.startsWith('%')
    ? `invalid URL escape ${JSON.stringify(odd)}`
    : `invalid character ${JSON.stringify(odd)} in host name`;
}

function escapeProblem(text: string): string | undefined {
  const [odd] = /%(?![0-9a-f]{2}).{0,2}/i.exec(text) ?? [];
  return odd && `invalid URL escape ${JSON.stringify(odd)}`;
}

function cutAt(text: string, separator: string): [string, string] {
  const at = text.indexOf(separator);
  return at < 0 ? [text, ''] : [text.slice(0, at), text.slice(at + separator.length)];
}
