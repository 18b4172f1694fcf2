import type { Peer } from '../pod-network-view.ts';
import { responseOf } from '../simulated-network.ts';
import type { Process, Program } from './process.ts';
import { destinationOf, redirected } from './redirection.ts';
import { NotUnderstood, type PrintStep, print, type Steps } from './shell-world.ts';

/** Where a program wants to connect to, and who accepts. */
type Connection = { readonly address: string; readonly peer: Peer | undefined } | undefined;

/** Options of these programs that take a value, which is not the address: by their letter, or by their name where they have none. */
const withValue: Readonly<Record<string, readonly string[]>> = {
  wget: [...'OoTtUPYe', 'header', 'post-data', 'post-file'],
  curl: [
    ...'AbCcDdEeFHKmoPQrTtUuwXxYyz',
    ...['cacert', 'capath', 'connect-timeout', 'connect-to', 'data-ascii', 'data-binary', 'data-raw', 'data-urlencode'],
    ...['interface', 'json', 'key', 'limit-rate', 'max-redirs', 'noproxy', 'oauth2-bearer', 'resolve'],
    ...['retry', 'retry-delay', 'retry-max-time', 'unix-socket'],
  ],
  nc: [...'wipse'],
};

/** The letters of long options. */
const letterOf: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  wget: {
    'directory-prefix': 'P',
    'output-document': 'O',
    'output-file': 'o',
    proxy: 'Y',
    quiet: 'q',
    timeout: 'T',
    tries: 't',
    'user-agent': 'U',
  },
  curl: {
    cert: 'E',
    config: 'K',
    cookie: 'b',
    'cookie-jar': 'c',
    data: 'd',
    'dump-header': 'D',
    fail: 'f',
    form: 'F',
    head: 'I',
    header: 'H',
    'max-time': 'm',
    output: 'o',
    proxy: 'x',
    range: 'r',
    referer: 'e',
    request: 'X',
    'show-error': 'S',
    silent: 's',
    'upload-file': 'T',
    user: 'u',
    'user-agent': 'A',
    'write-out': 'w',
  },
};

/** Programs that speak to the simulated network, with the output and the exit codes of busybox, and of curl. */
export const networkPrograms: Readonly<Record<string, Program>> = {
  async *wget(args, process) {
    const { flags, values, rest } = read('wget', args);
    const url = urlOf(rest[0] ?? '');
    const asked = (rest[0] ?? '').replace(/^\w+:\/\//, '').replace(/\/.*$/, '');
    const quiet = flags.has('q');
    const connection = connect(url, process);
    if (!connection) return yield* fail(`wget: bad address '${asked}'\n`, 1);
    if (!quiet) yield print(`Connecting to ${asked} (${connection.address}:${portOf(url)})\n`, 'stderr');
    if (connection.peer === undefined) {
      return yield* fail(`wget: can't connect to remote host (${connection.address}): Connection refused\n`, 1);
    }
    const { status, body } = request(connection.peer, values.has('post-data') ? 'POST' : 'GET', url);
    if (status >= 400) return yield* fail(`wget: server returned error: HTTP/1.1 ${status}\n`, 1);
    if (flags.has('spider')) {
      if (!quiet) yield print('remote file exists\n', 'stderr');
      return 0;
    }
    const file = values.get('O') ?? (url.pathname.split('/').at(-1) || 'index.html');
    yield* output(body, file, process);
    if (file !== '-' && !quiet) yield print(`saving to '${file}'\n'${file}' saved\n`, 'stderr');
    return 0;
  },
  async *curl(args, process) {
    const { flags, values, rest } = read('curl', args);
    const url = urlOf(rest[0] ?? '');
    const complains = !flags.has('s') || flags.has('S');
    const connection = connect(url, process);
    if (!connection) return yield* fail(complains ? `curl: (6) Could not resolve host: ${url.hostname}\n` : '', 6);
    if (connection.peer === undefined) {
      const where = `${url.hostname} port ${portOf(url)}`;
      return yield* fail(
        complains ? `curl: (7) Failed to connect to ${where} after 0 ms: Could not connect to server\n` : '',
        7,
      );
    }
    const sends = [...values.keys()].some((option) => /^(d|F|json|data-.*)$/.test(option));
    const method = values.get('X') ?? (flags.has('I') ? 'HEAD' : sends ? 'POST' : 'GET');
    const { status, body } = request(connection.peer, method, url);
    const fails = flags.has('f') && status >= 400;
    if (!fails) yield* output(flags.has('I') ? { ...body, madeUp: true } : body, values.get('o') ?? '-', process);
    yield print((values.get('w') ?? '').replaceAll('%{http_code}', `${status}`).replaceAll('\\n', '\n'));
    return fails ? yield* fail(complains ? `curl: (22) The requested URL returned error: ${status}\n` : '', 22) : 0;
  },
  async *nc(args, process) {
    const { flags, rest } = read('nc', args);
    if (flags.has('l')) {
      yield { do: 'sleep', duration: 'forever' };
      return 0;
    }
    const [host = '', port = ''] = rest;
    const connection = connect(urlOf(`${host}:${port}`), process);
    if (!connection) return yield* fail(`nc: bad address '${host}'\n`, 1);
    const { address, peer } = connection;
    if (peer === undefined)
      return yield* fail(`nc: can't connect to remote host (${address}): Connection refused\n`, 1);
    if (flags.has('v')) yield print(`${host} (${address}:${port}) open\n`, 'stderr');
    return 0;
  },
  async *nslookup(args, process) {
    const host = args.find((arg) => !arg.startsWith('-')) ?? '';
    const resolvConf = new TextDecoder().decode(await process.world.files.read('/etc/resolv.conf'));
    const server = /^nameserver (\S+)/m.exec(resolvConf)?.[1] ?? '127.0.0.1';
    yield print(`Server:\t\t${server}\nAddress:\t${server}:53\n\n`);
    const addresses = process.world.network.resolve(host);
    if (addresses.length === 0) confirmUnreachable(host, process);
    if (addresses.length === 0) return yield* fail(`** server can't find ${host}: NXDOMAIN\n\n`, 1, 'stdout');
    for (const address of addresses) yield print(`Name:\t${host}\nAddress: ${address}\n`);
    yield print('\n');
    return 0;
  },
};

interface Read {
  readonly flags: ReadonlySet<string>;
  readonly values: ReadonlyMap<string, string>;
  readonly rest: readonly string[];
}

/** Options by their letters, and those without one by their names. */
function read(program: string, args: readonly string[]): Read {
  const takesValue = (option: string) => withValue[program]?.includes(option) ?? false;
  const flags = new Set<string>();
  const values = new Map<string, string>();
  const rest: string[] = [];
  for (let at = 0; at < args.length; at++) {
    const arg = args[at] ?? '';
    if (!arg.startsWith('-') || arg === '-') {
      rest.push(arg);
      continue;
    }
    if (arg.startsWith('--')) {
      const [, name = '', attached] = /^--([^=]*)(?:=(.*))?$/s.exec(arg) ?? [];
      const option = letterOf[program]?.[name] ?? name;
      if (takesValue(option)) values.set(option, attached ?? args[++at] ?? '');
      else flags.add(option);
      continue;
    }
    const letters = [...arg.slice(1)];
    const valued = letters.findIndex(takesValue);
    for (const letter of valued < 0 ? letters : letters.slice(0, valued)) flags.add(letter);
    if (valued < 0) continue;
    const attached = letters.slice(valued + 1).join('');
    values.set(letters[valued] ?? '', attached === '' ? (args[++at] ?? '') : attached);
  }
  if (rest.length === 0 && !flags.has('l')) throw new NotUnderstood(`${program} without an address`);
  if (values.has('unix-socket') || flags.has('U')) throw new NotUnderstood('a unix socket');
  return { flags, values, rest };
}

function urlOf(text: string): URL {
  const url = URL.parse(/^\w+:\/\//.test(text) ? text : `http://${text}`);
  if (url === null) throw new NotUnderstood(`the address ${text}`);
  return url;
}

function portOf({ port, protocol }: URL): number {
  if (port !== '') return Number(port);
  return protocol === 'https:' ? 443 : 80;
}

function connect(url: URL, process: Process): Connection {
  const { network } = process.world;
  const [address] = network.resolve(url.hostname);
  const peer = address === undefined ? undefined : network.connect(address, portOf(url));
  if (peer === undefined) confirmUnreachable(url.hostname, process);
  return address === undefined ? undefined : { address, peer };
}

/** A host that is not simulated would probably be reachable in a real cluster. */
function confirmUnreachable(host: string, { world, run }: Process): void {
  if (!world.network.isSimulated(host)) run.needs(`the host ${host}`);
}

function request({ pod, port }: Peer, method: string, url: URL): { status: number; body: PrintStep } {
  const { status, body, isScripted } = responseOf(pod, { method, port, path: url.pathname });
  return { status, body: { ...print(body), madeUp: !isScripted } };
}

/** `file`: `-` for stdout. */
function output(body: PrintStep, file: string, process: Process): Steps {
  const stdout = file === '-' ? 'stdout' : destinationOf(file, false, process);
  const steps = (async function* (): Steps {
    yield body;
    return 0;
  })();
  return redirected(steps, { stdout, stderr: 'stderr' }, process);
}

async function* fail(text: string, exitCode: number, to: 'stdout' | 'stderr' = 'stderr'): Steps {
  if (text !== '') yield print(text, to);
  return exitCode;
}
