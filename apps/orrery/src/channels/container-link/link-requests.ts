/** A command of `orrery` that the container runs for the host. */
export interface RemoteCommand {
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** When it has succeeded, the container's cluster runs. */
  readonly startsCluster?: boolean;
}

/**
 * What the host asks of the container. Each request is one HTTP/2 stream of a session on a `docker` command's standard input and output. When a
 * session ends, its command is terminated and its files are deleted.
 */
export type LinkRequest =
  /** The response is the session's own directory. */
  | { readonly kind: 'directory' }
  /** The body is standard input. The response has frames: 1 and 2 for output, and last 0 for the exit code or signal as JSON. */
  | { readonly kind: 'run'; readonly command: RemoteCommand }
  | { readonly kind: 'signal'; readonly signal: NodeJS.Signals }
  /** The file appears when all of `bytes` have arrived, or, without that, when the body ends. */
  | { readonly kind: 'write'; readonly path: string; readonly mode: number; readonly bytes?: number | undefined }
  | { readonly kind: 'read' | 'remove'; readonly path: string }
  /** The response has a `ListedFile` for the file, or for each file in the directory. */
  | { readonly kind: 'list'; readonly path: string }
  /** A connection to a Unix socket, or to a TCP port of the container's loopback. */
  | { readonly kind: 'connect'; readonly to: string | number }
  /** Frames are datagrams, to and from this port of the container's loopback. */
  | { readonly kind: 'datagrams'; readonly port: number }
  /** The response comes with the next connection of a cluster's process to the host, and carries it. */
  | { readonly kind: 'accept' };

export interface ListedFile {
  /** Empty for the listed file itself. */
  readonly name: string;
  readonly mode: number;
  readonly bytes: number;
}

/** What a cluster's process asks of the host's relay, as the body of a POST. The relay also takes `CONNECT` for the host's loopback. */
export type RelayRequest =
  /** The port stays open until the response is closed. `to` is the socket or, for UDP, the port that serves it. */
  | {
      readonly kind: 'listen';
      readonly address: string;
      readonly port: number;
      readonly to: string | number;
    }
  /** `args` are those of `orrery fork`, without the choice of the original. */
  | { readonly kind: 'fork'; readonly args: readonly string[] };

/** The first line of the relay's response. */
export interface RelayResponse {
  readonly port?: number;
  readonly stderr?: string;
  readonly kubeconfig?: string;
  readonly error?: { readonly message: string; readonly code?: string | undefined };
}

/** Headers are ASCII, so these have base64. */
export const [requestHeader, errorHeader] = ['orrery-request', 'orrery-error'];

export const encodeHeader = (value: unknown): string => Buffer.from(JSON.stringify(value)).toString('base64');
export const decodeHeader = <T>(header: unknown): T => JSON.parse(Buffer.from(String(header), 'base64').toString());

/** For both ends. A window of HTTP/2's default size would make each transfer wait for round trips through the engine. */
export const sessionOptions = { settings: { initialWindowSize: 2 ** 20 }, maxSessionMemory: 1024 } as const;
export const sessionWindowBytes = 2 ** 26;
