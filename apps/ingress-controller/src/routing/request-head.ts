import type { Headers } from './headers.ts';

/** What routing knows of a request. */
export interface RequestHead {
  readonly method: string;
  /** As the client wrote it, with its port. */
  readonly authority: string;
  /** In lower case, without a port. */
  readonly hostname: string;
  readonly path: string;
  /** With its `?`, or empty. */
  readonly search: string;
  /** The values of a repeated header are joined. */
  readonly headers: Headers;
  /** Names and values, line by line. */
  readonly rawHeaders?: readonly string[] | undefined;
}

const targetForm = /^(?:https?:\/\/([^/?#]+))?(\/[^?#]*)?(\?[^#]*)?$/;
const authorityForm = /^(\[[0-9a-fA-F:.]+\]|[\w.-]{0,254})(?::\d*)?$/;

/** `undefined` where the target or the host is malformed. */
export function requestHead(
  method: string,
  target: string,
  headers: Headers,
  rawHeaders?: readonly string[],
): RequestHead | undefined {
  const parts = targetForm.exec(target);
  const authority = parts?.[1] ?? String(headers[':authority'] ?? headers.host ?? '');
  const name = authorityForm.exec(authority)?.[1]?.toLowerCase();
  if (!parts || name === undefined) return undefined;
  const hostname = name.endsWith('.') ? name.slice(0, -1) : name;
  return {
    method,
    authority,
    hostname,
    path: normalPath(parts[2] ?? '/'),
    search: parts[3] ?? '',
    headers,
    rawHeaders,
  };
}

/** RFC 3986, 6.2.2. Route and backend must see the same path, or `/open/../closed` would pass as `/open`. */
export function normalPath(path: string): string {
  const decoded = path.includes('%') ? path.replace(/%([0-9a-f]{2})?/gi, normalEscape) : path;
  if (!decoded.includes('/.')) return decoded;
  const segments: string[] = [];
  for (const segment of decoded.split('/').slice(1)) {
    if (segment === '..') segments.pop();
    else if (segment !== '.') segments.push(segment);
  }
  if (/\/\.\.?$/.test(decoded)) segments.push('');
  return `/${segments.join('/')}`;
}

/** A lone `%` is escaped: it would form a new escape with the decoded characters behind it. */
function normalEscape(text: string, digits: string | undefined): string {
  if (digits === undefined) return '%25';
  const character = String.fromCharCode(Number.parseInt(digits, 16));
  return /[\w.~-]/.test(character) ? character : text;
}
