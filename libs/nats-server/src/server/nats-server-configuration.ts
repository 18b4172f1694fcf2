import { type BusUser, HEADER_BYTES_MAX, PAYLOAD_BYTES_MAX } from '@orrery/bus';

/** Hundreds of nodes in one process begin to speak at the same time, and share its thread for it. */
const HANDSHAKE_TIMEOUT_S = 30;

/** A server of several takes a route or a client for dead after so many pings without an answer. A machine that loses power closes no connection. */
const PING_INTERVAL_S = 2;
const HOST_PING_INTERVAL_S = 1;
const PINGS_UNANSWERED_MAX = 3;

/** One of the servers that are a broker together. */
export interface BrokerMember {
  /** Unique, and the same at each start: the others know its streams by it. `$NAME`: the value of that variable in the server's environment. */
  readonly name: string;
  /** Where it listens for the others, on the same `host` as for clients. */
  readonly routePort: number;
  /** `host:port` of the route port of each server; its own may be among them. With TLS the server's certificate holds for these hosts, and as a client's. */
  readonly routes: readonly string[];
  /** The same for all servers, and known to no client: a route may use every subject, and every client has a certificate of the same authority. */
  readonly password: string;
  /** For the only server of its host, whose clients are all on that host. Needs nats-server 2.10. */
  readonly ofHost?: {
    /** Where it listens for the others, in place of `host`. */
    readonly address: string;
    /** They cross no route. */
    readonly localSubjects: readonly string[];
    /** Of the system account, which may remove servers. */
    readonly systemUser: Pick<BusUser, 'name' | 'password'>;
  };
}

export interface NatsServerConfigurationOptions {
  /** 0: the server chooses a free one. */
  readonly port: number;
  /** Default 127.0.0.1. */
  readonly host?: string;
  /** Where JetStream keeps its streams, absolute. */
  readonly storeFolder: string;
  /** What its streams may reserve. Left out: three quarters of the space that is free at its start. */
  readonly storeBytesMax?: number;
  /** It syncs every write of every stream before it acknowledges it, as it does with `member.ofHost`. Needs nats-server 2.10. */
  readonly syncsWrites?: boolean;
  /** Or the file that has their `natsUsersConfiguration`. */
  readonly users: readonly BusUser[] | string;
  /** Paths of its authority, and of a file with its certificate and key. Left out: it speaks without TLS. */
  readonly tls?: { readonly caFile: string; readonly certFile: string };
  /** Bytes of data in one message. Default `PAYLOAD_BYTES_MAX`. */
  readonly maxPayloadBytes?: number;
  /** Left out: the server is the whole broker. */
  readonly member?: BrokerMember;
  /** It serves its monitoring endpoints on a free port of 127.0.0.1, and only below this path segment. They take neither passwords nor client certificates. */
  readonly monitoringSecret?: string;
  /** It serves them on this port of `host` instead, without credentials. */
  readonly httpPort?: number;
}

/** The configuration file of a nats-server, 2.9 or later. */
export function natsServerConfiguration(options: NatsServerConfigurationOptions): string {
  const { port, host = '127.0.0.1', storeFolder, users, tls, member, maxPayloadBytes = PAYLOAD_BYTES_MAX } = options;
  return [
    `server_name: ${nameOf(member)}`,
    `host: ${quoted(host)}`,
    `port: ${port === 0 ? -1 : port}`,
    ...httpLines(options, host),
    `max_payload: ${maxPayloadBytes + HEADER_BYTES_MAX}`,
    `max_pending: ${16 * (maxPayloadBytes + HEADER_BYTES_MAX)}`,
    'jetstream {',
    `  store_dir: ${quoted(storeFolder)}`,
    ...(options.storeBytesMax ? [`  max_file_store: ${options.storeBytesMax}`] : []),
    // A host that loses power must not forget its votes, or what it has acknowledged.
    ...(member?.ofHost || options.syncsWrites ? ['  sync_interval: always'] : []),
    // Each node's services have consumers of the registry log, and 2.15 would allow 1,000. Older servers take the field for a variable, since it is used.
    '  limits { default_max_consumers: 1000000, max_ha_assets: $default_max_consumers }',
    '}',
    ...(tls ? tlsBlock(tls) : []),
    ...(member ? clusterBlock(member, host, tls) : []),
    typeof users === 'string' ? `include ${quoted(users)}\n` : natsUsersConfiguration(users),
  ].join('\n');
}

export function natsUsersConfiguration(users: readonly BusUser[]): string {
  return ['authorization {', '  users = [', ...users.map(userBlock), '  ]', '}', ''].join('\n');
}

function httpLines({ httpPort, monitoringSecret }: NatsServerConfigurationOptions, host: string): string[] {
  if (httpPort !== undefined) return [`http: ${quoted(`${host}:${httpPort}`)}`];
  return monitoringSecret ? ['http: "127.0.0.1:-1"', `http_base_path: ${quoted(`/${monitoringSecret}`)}`] : [];
}

function nameOf(member: BrokerMember | undefined): string {
  if (member === undefined) return 'orrery';
  return /^\$\w+$/.test(member.name) ? member.name : quoted(member.name);
}

function clusterBlock(member: BrokerMember, host: string, tls: NatsServerConfigurationOptions['tls']): string[] {
  const { routePort, routes, password, ofHost } = member;
  return [
    ...(ofHost ? systemAccount(ofHost.systemUser) : pingLines(PING_INTERVAL_S)),
    'cluster {',
    '  name: orrery',
    ...(ofHost ? hostRouteLines(ofHost.localSubjects) : []),
    `  host: ${quoted(ofHost?.address ?? host)}`,
    `  port: ${routePort}`,
    // Clients stay with the names that they were given, for which the certificate holds.
    '  no_advertise: true',
    `  authorization { user: route, password: ${quoted(password)}, timeout: ${HANDSHAKE_TIMEOUT_S} }`,
    `  routes: ${list(routes.map((route) => `nats-route://route:${encodeURIComponent(password)}@${route}`))}`,
    ...(tls ? tlsBlock(tls).map((line) => `  ${line}`) : []),
    '}',
  ];
}

function pingLines(seconds: number): string[] {
  return [`ping_interval: "${seconds}s"`, `ping_max: ${PINGS_UNANSWERED_MAX}`];
}

function hostRouteLines(localSubjects: readonly string[]): string[] {
  const denied = `{ deny: ${list(localSubjects)} }`;
  return [...pingLines(HOST_PING_INTERVAL_S), `permissions { import: ${denied}, export: ${denied} }`].map(
    (line) => `  ${line}`,
  );
}

function systemAccount({ name, password }: Pick<BusUser, 'name' | 'password'>): string[] {
  return [`accounts { $SYS { users = [{ user: ${quoted(name)}, password: ${quoted(password)} }] } }`];
}

/** Versions and cipher suites are nats-server's own: TLS 1.2 and 1.3, with those of the CIS benchmark's list. */
function tlsBlock({ caFile, certFile }: NonNullable<NatsServerConfigurationOptions['tls']>): string[] {
  return [
    'tls {',
    `  cert_file: ${quoted(certFile)}`,
    `  key_file: ${quoted(certFile)}`,
    `  ca_file: ${quoted(caFile)}`,
    '  verify: true',
    `  timeout: ${HANDSHAKE_TIMEOUT_S}`,
    '}',
  ];
}

function userBlock({ name, password, publish, subscribe }: BusUser): string {
  return [
    '    {',
    `      user: ${quoted(name)}, password: ${quoted(password)}`,
    '      permissions {',
    `        publish { allow: ${list(publish)} }`,
    `        subscribe { allow: ${list(subscribe)} }`,
    '      }',
    '    }',
  ].join('\n');
}

/** The users in a file that `natsServerConfiguration` of this or an earlier release has made. */
export function usersInConfiguration(text: string): BusUser[] {
  const block = /^ +user: (".*"), password: (".*")\n.*\n +publish \{ allow: (.*) \}\n +subscribe \{ allow: (.*) \}$/gm;
  return [...text.matchAll(block)].map(([, ...fields]) => {
    const [name, password, publish, subscribe] = fields.map((field) => JSON.parse(field));
    return { name, password, publish, subscribe };
  });
}

function list(subjects: readonly string[]): string {
  return `[${subjects.map(quoted).join(', ')}]`;
}

/** nats-server knows JSON's escapes except `\u`, `\b` and `\f`, and takes those characters as bytes. */
function quoted(text: string): string {
  return JSON.stringify(text).replace(/\\(?:u00..|.)/g, (sequence) =>
    /^.[ubf]/.test(sequence) ? `\\x${Buffer.from(JSON.parse(`"${sequence}"`)).toString('hex')}` : sequence,
  );
}
