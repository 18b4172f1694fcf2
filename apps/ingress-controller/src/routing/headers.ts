import type { HeaderChanges } from './route.ts';

/** By their names in lower case. Each character of a value stands for one byte. */
export type Headers = Record<string, string | string[] | undefined>;

/** These hold for one connection only (RFC 9110, 7.6.1), or are answered by the proxy. */
const hopByHop = new Set([
  'connection',
  'keep-alive',
  'proxy-connection',
  'te',
  'trailer',
  'transfer-encoding',
  'upgrade',
  'http2-settings',
  'expect',
]);

/** A copy of the headers that a proxy passes on. */
export function endToEnd(headers: Headers): Headers {
  const { connection = 'keep-alive' } = headers;
  const named =
    connection === 'keep-alive'
      ? []
      : String(connection)
          .toLowerCase()
          .split(',')
          .map((name) => name.trim());
  const passed: Headers = {};
  for (const name in headers) {
    if (name[0] !== ':' && !hopByHop.has(name) && !named.includes(name)) passed[name] = headers[name];
  }
  return passed;
}

/** These have one line: RFC 9113, 8.2.3 joins the cookies, and the others say where a message goes and ends. */
const singleLine = new Set(['cookie', 'host', 'content-length']);

/** `headers` with a list for each name that has several lines in `raw`. Node joins such values with commas, or keeps only the first. */
export function withRepeated(headers: Headers, raw: readonly string[] = []): Headers {
  if (raw.length <= 2 * Object.keys(headers).length) return headers;
  const lines = new Map<string, string[]>();
  for (let at = 0; at < raw.length; at += 2) {
    const [name, value] = [raw[at]?.toLowerCase() ?? '', raw[at + 1] ?? ''];
    if (!lines.get(name)?.push(value)) lines.set(name, [value]);
  }
  const separate = { ...headers };
  for (const [name, values] of lines)
    if (values.length > 1 && Object.hasOwn(headers, name) && !singleLine.has(name)) separate[name] = values;
  return separate;
}

/** For Node's HTTP/1 writer, which decodes a `Content-Disposition` as UTF-8 when it follows a `Content-Length`. */
export function withLengthLast(headers: Headers): Headers {
  if (headers['content-disposition'] === undefined) return headers;
  const { 'content-length': length, ...others } = headers;
  return length === undefined ? headers : { ...others, 'content-length': length };
}

export function changeHeaders(headers: Headers, changes: HeaderChanges | undefined): void {
  if (changes === undefined) return;
  for (const name of changes.remove ?? []) delete headers[name.toLowerCase()];
  for (const { name, value } of changes.set ?? []) headers[name.toLowerCase()] = value;
  for (const added of changes.add ?? []) {
    const name = added.name.toLowerCase();
    const values = [Object.hasOwn(headers, name) ? (headers[name] ?? []) : [], added.value].flat();
    headers[name] =
      name === 'set-cookie' || Array.isArray(headers[name]) ? values : values.join(name === 'cookie' ? '; ' : ',');
  }
}

/** Why the changes cannot be made. Connections to endpoints are shared, so a route must not change where its messages end. */
export function problemOfChanges({ set = [], add = [], remove = [] }: HeaderChanges = {}): string | undefined {
  const written = [...set, ...add];
  const names = [...written.map(({ name }) => name), ...remove].map((name) => name.toLowerCase());
  const fixed = names.find((name) => hopByHop.has(name) || name === 'content-length');
  if (fixed) return `the header ${fixed} cannot be changed`;
  const wrong = written.find(({ value }) => /[^\t -~]/.test(value));
  return wrong && `the value of the header ${wrong.name} is not printable ASCII`;
}
