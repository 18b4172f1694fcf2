import { resolve } from 'node:path';
import type { NatsAuth, NatsTls } from '@orrery/bus';
import { UsageError } from '../cluster-plan/usage-error.ts';

const fileParameters = ['creds', 'nkey', 'token-file', 'password-file', 'ca', 'cert', 'key'] as const;
type FileParameter = (typeof fileParameters)[number];

/** `--nats-url`. It names files, and contains no secret. */
export interface NatsUrl {
  /** Each with its scheme and port. */
  readonly servers: readonly string[];
  readonly user?: string | undefined;
  readonly files: Readonly<Partial<Record<FileParameter, string>>>;
}

/** The part of a service's `bus` that all services of a cluster share. */
export interface NatsAccess {
  readonly servers: readonly string[];
  readonly password: '';
  readonly auth: NatsAuth;
  readonly tls?: NatsTls;
}

const secretAdvice =
  'must contain no secret, because other users see it in ps; add ?user=NAME&password-file=FILE, ?token-file=FILE, ?nkey=FILE or ?creds=FILE';

/** Throws `UsageError`, which never repeats the text: it may contain a secret. */
export function parseNatsUrl(text: string): NatsUrl {
  const [hosts = '', ...query] = text.split('?');
  const parameters = [...new URLSearchParams(query.join('?').replaceAll('+', '%2B'))];
  const isSecret = ([name, value]: [string, string]) =>
    /^(token|pass(word)?)$/.test(name) || /\bSU[A-Z2-7]{56}\b/.test(value);
  if (hosts.includes('@') || parameters.some(isSecret)) throw wrong(secretAdvice);
  const known: readonly string[] = ['user', ...fileParameters];
  const isValid = parameters.every(([name, value]) => known.includes(name) && value !== '');
  if (!isValid || new Map(parameters).size < parameters.length)
    throw wrong(`takes these parameters, each once and with a value: ${known.join(', ')}`);
  const { user, ...files } = Object.fromEntries(parameters);
  if ([files.creds, files.nkey, files['token-file'], user].filter(Boolean).length > 1)
    throw wrong('takes only one of creds, nkey, token-file and user');
  if (!user !== !files['password-file']) throw wrong('takes user and password-file together');
  if (files.key && !files.cert) throw wrong('takes key only with cert');
  const scheme = hosts.includes('tls://') ? 'tls' : 'nats';
  return { servers: hosts.split(',').map((host) => `${scheme}://${addressOf(host.trim())}`), user, files };
}

/** The same URL, with its paths resolved from `directory`. Throws `UsageError`. */
export function absoluteNatsUrl(text: string, directory: string): string {
  const { servers, user, files } = withNatsFiles(parseNatsUrl(text), (_, path) => resolve(directory, path));
  const query = Object.entries({ ...(user && { user }), ...files }).map(
    ([name, value]) => `${name}=${value.replace(/[%&]/g, encodeURIComponent)}`,
  );
  return servers.join() + (query.length > 0 ? `?${query.join('&')}` : '');
}

export function withNatsFiles(url: NatsUrl, pathOf: (parameter: string, path: string) => string): NatsUrl {
  return {
    ...url,
    files: Object.fromEntries(Object.entries(url.files).map(([name, path]) => [name, pathOf(name, path)])),
  };
}

export function natsAccessOf({ servers, user, files }: NatsUrl): NatsAccess {
  const { creds: credsFile, nkey: nkeyFile, 'token-file': tokenFile, 'password-file': passwordFile } = files;
  const { ca: caFile, cert: certFile, key: keyFile = certFile } = files;
  return {
    servers,
    password: '',
    auth: { credsFile, nkeyFile, tokenFile, user, passwordFile },
    ...((caFile || certFile) && { tls: { caFile, certFile, keyFile } }),
  };
}

function addressOf(server: string): string {
  const [, host, port = '4222'] =
    /^(?:(?:nats|tls):\/\/)?([\w.-]+|\[[\da-fA-F:.]+\])(?::(\d+))?\/?$/.exec(server) ?? [];
  if (host === undefined || Number(port) < 1 || Number(port) > 65_535)
    throw wrong('must be nats://HOST[:PORT] or tls://HOST[:PORT], with commas between several servers');
  return `${host}:${port}`;
}

function wrong(rule: string): UsageError {
  return new UsageError(`--nats-url ${rule}`);
}
