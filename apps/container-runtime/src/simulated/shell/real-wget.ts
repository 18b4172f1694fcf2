import {
  basicAuthorization,
  type Exchange,
  headLines,
  type RealRequest,
  redirectOf,
  withHeaders,
} from './http-exchange.ts';
import { type NetworkArguments, portOf, urlOf, valuesOf } from './network-arguments.ts';
import { fail, type Process } from './process.ts';
import { allowOnly, contentOf, durationOf, sendRequest } from './real-request.ts';
import { output } from './redirection.ts';
import { type PrintStep, print, type Steps } from './shell-world.ts';

/** busybox ignores `-t` and `-nv`, and verifies no certificate. */
const options = [...'OqSTUtnv', 'header', 'no-check-certificate', 'no-verbose', 'post-data', 'post-file', 'spider'];
const requestsMax = 16;

/** busybox's wget towards a pod that runs a local binary. Throws `NotSupported`. */
export async function* realWget(args: NetworkArguments, process: Process): Steps {
  allowOnly(args, options);
  let url = urlOf(args.rest[0] ?? '');
  for (let requests = 0; requests < requestsMax; requests++) {
    const [address = ''] = (await process.world.network.resolve(url.hostname)).addresses;
    if (address && !args.flags.has('q'))
      yield print(`Connecting to ${url.host} (${address}:${portOf(url)})\n`, 'stderr');
    const result = yield* sendRequest(await requestFor(url, args, process), process);
    const { head, body } = result;
    if (head && args.flags.has('S'))
      yield print(`  ${headLines(head.statusLine, head.headers).join('\n  ')}\n  \n`, 'stderr');
    const next = redirectOf(result, url);
    if (next) {
      url = next;
      continue;
    }
    if (head && head.status >= 300) return yield* fail(`wget: server returned error: ${head.statusLine}\n`, 1);
    if (result.failure) return yield* fail(`wget: ${reasonOf(result.failure, url, address)}\n`, 1);
    return yield* saveDownload({ do: 'print', to: 'stdout', bytes: body }, args, process);
  }
  return yield* fail('wget: too many redirections\n', 1);
}

/** What wget does with the body of a successful response. */
export async function* saveDownload(
  body: PrintStep,
  { flags, values, rest }: NetworkArguments,
  process: Process,
): Steps {
  if (flags.has('spider')) {
    if (!flags.has('q')) yield print('remote file exists\n', 'stderr');
    return 0;
  }
  const file =
    values.get('O') ??
    (urlOf(rest[0] ?? '')
      .pathname.split('/')
      .at(-1) ||
      'index.html');
  const status = yield* output(body, file, process);
  if (status === 0 && file !== '-' && !flags.has('q')) yield print(`saving to '${file}'\n'${file}' saved\n`, 'stderr');
  return status;
}

async function requestFor(url: URL, args: NetworkArguments, process: Process): Promise<RealRequest> {
  const { values } = args;
  const file = values.get('post-file');
  const data = values.get('post-data');
  const body = file ? await contentOf(file, process) : data === undefined ? undefined : Buffer.from(data);
  const defaults = {
    Host: url.host,
    'User-Agent': values.get('U') ?? 'Wget',
    Connection: 'close',
    Authorization: basicAuthorization(url),
    'Content-Type': body && 'application/x-www-form-urlencoded',
    'Content-Length': body?.length.toString(),
  };
  return {
    url,
    method: body ? 'POST' : 'GET',
    path: url.pathname + url.search,
    headers: withHeaders(defaults, valuesOf(args, 'header')),
    body,
    tls: { insecure: true },
    timeouts: { idle: durationOf(values.get('T') ?? '900') },
  };
}

function reasonOf({ phase, kind, message }: NonNullable<Exchange['failure']>, url: URL, address: string): string {
  if (kind === 'timeout') return 'download timed out';
  if (phase === 'resolve') return `bad address '${url.host}'`;
  if (phase === 'connect') return `can't connect to remote host (${address}): Connection refused`;
  return phase === 'body' ? 'connection closed prematurely' : `error getting response: ${message}`;
}
