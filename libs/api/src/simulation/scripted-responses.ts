import { matchesWildcard } from './wildcard.ts';

/** What a command gives in a simulated container. */
export interface ExecResponse {
  /** The beginning of the command line, in whole words; `*` stands for any characters. The program's directory may be left out. */
  readonly command: string;
  readonly stdout?: string;
  readonly stderr?: string;
  readonly exitCode?: number;
}

/** What an HTTP request to a simulated container gets. Absent `method`, `port` and `path` match every request. */
export interface HttpResponse {
  readonly method?: string;
  readonly port?: number;
  /** Without the query; `*` stands for any characters. */
  readonly path?: string;
  /** Default 200. */
  readonly status?: number;
  readonly contentType?: string;
  readonly body?: string;
}

export interface HttpRequest {
  readonly method: string;
  readonly port: number;
  /** With the query. */
  readonly path: string;
}

export function findExecResponse(
  responses: readonly ExecResponse[],
  argv: readonly string[],
): ExecResponse | undefined {
  if (responses.length === 0) return undefined;
  const line = argv.join(' ');
  const lines = [line, line.slice((argv[0] ?? '').lastIndexOf('/') + 1)];
  return responses.find(({ command }) =>
    lines.some((text) => matchesWildcard(command, text) || matchesWildcard(`${command} *`, text)),
  );
}

export function findHttpResponse(responses: readonly HttpResponse[], request: HttpRequest): HttpResponse | undefined {
  const [asked = ''] = request.path.split('?', 1);
  return responses.find(
    ({ method = request.method, port = request.port, path = '*' }) =>
      method === request.method && port === request.port && matchesWildcard(path, asked),
  );
}

/** Keeps the entries whose fields have the right types: annotations are not validated. */
export function readExecResponses(value: unknown): ExecResponse[] {
  const types = { command: 'string', stdout: 'string', stderr: 'string', exitCode: 'number' };
  return entriesOf<ExecResponse>(value, types).filter(({ command }) => command !== undefined);
}

export function readHttpResponses(value: unknown): HttpResponse[] {
  const types = { method: 'string', port: 'number', path: 'string', status: 'number', body: 'string' };
  return entriesOf<HttpResponse>(value, { ...types, contentType: 'string' });
}

function entriesOf<T>(value: unknown, types: Readonly<Record<string, string>>): T[] {
  const fits = (entry: unknown) =>
    typeof entry === 'object' &&
    entry !== null &&
    Object.entries(entry).every(([key, field]) => typeof field === types[key]);
  return Array.isArray(value) ? value.filter(fits) : [];
}
