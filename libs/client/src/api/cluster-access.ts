/** What authenticates a client. Certificates and keys are PEM texts. */
export interface Credentials {
  /** In PEM. */
  readonly clientCertificate?: string;
  /** The key of `clientCertificate`, in PEM. */
  readonly clientKey?: string;
  /** Sent in the `Authorization` header. */
  readonly bearerToken?: string;
  /** For basic authentication. */
  readonly username?: string;
  /** For basic authentication. */
  readonly password?: string;
}

/** Credentials that change while a program runs: those of a credential plugin or a token file. */
export interface CredentialSource {
  /** What the next request is sent with, in place of the `fixed` credentials beside this source. */
  current(fixed: Credentials): Promise<Credentials>;
  /** The server has responded with 401: `current` gets new ones. */
  invalidate(): void;
}

/** `as`, `as-uid`, `as-groups` and `as-user-extra` of a kubeconfig's user. */
export interface Impersonation {
  /** Sent as `Impersonate-User`. */
  readonly user: string;
  /** Sent as `Impersonate-Uid`. */
  readonly uid?: string;
  /** Each is sent as `Impersonate-Group`. */
  readonly groups?: readonly string[];
  /** Sent as `Impersonate-Extra-KEY`. */
  readonly extra?: Readonly<Record<string, readonly string[]>>;
}

/** `exec` of a kubeconfig's user. */
export interface CredentialPlugin {
  /** The version of the ExecCredential that it prints. */
  readonly apiVersion: string;
  /** A path, or a binary on `PATH`. */
  readonly command: string;
  /** The command's arguments. */
  readonly args?: readonly string[] | null;
  /** Added to this process's environment. */
  readonly env?: readonly { readonly name: string; readonly value: string }[] | null;
  /** Shown if the command is missing. */
  readonly installHint?: string;
  /** Whether it gets the terminal's input. Default: `IfAvailable`. */
  readonly interactiveMode?: 'Never' | 'IfAvailable' | 'Always';
  /** Passes the cluster's address and CA in `KUBERNETES_EXEC_INFO`. */
  readonly provideClusterInfo?: boolean;
}

/** As whom requests are sent: a user of a kubeconfig. */
export interface UserAccess extends Credentials {
  /** Called before each request, in place of `bearerToken`: for tokens that expire. */
  readonly currentToken?: () => Promise<string>;
  /** The program that a kubeconfig names for credentials. It runs only through the `credentialSource` that `readKubeconfigFile` adds. */
  readonly credentialPlugin?: CredentialPlugin;
  /** For credentials that change while the client runs. */
  readonly credentialSource?: CredentialSource;
  /** Sends each request as this user. */
  readonly impersonate?: Impersonation;
}

/** How to reach one API server, and as whom. */
export interface ClusterAccess extends UserAccess {
  /** `https://127.0.0.1:6443`. A path in it comes before that of each request. */
  readonly server: string;
  /** PEM. Default: the system's CAs. */
  readonly certificateAuthority?: string;
  /** The name that the server's certificate must have, where that is not the host of `server`. */
  readonly tlsServerName?: string;
  /** Accepts any server certificate. */
  readonly insecureSkipTlsVerify?: boolean;
  /** `http://`, `https://` or `socks5://`; `false` for none. Default: as `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY` say. */
  readonly proxyUrl?: string | false;
  /** The header `User-Agent`. Default: none. */
  readonly userAgent?: string;
  /** Whether to accept responses in gzip, which pays on a slow network. Default: no. */
  readonly compression?: boolean;
  /** The cluster's extension `client.authentication.k8s.io/exec`, for a credential plugin with `provideClusterInfo`. */
  readonly pluginConfig?: unknown;
}

/** The kubeconfig is invalid, or its credentials cannot be had. */
export class KubeconfigError extends Error {
  override readonly name = 'KubeconfigError';
}

/** `server` is a URL, or `host:port`, which means HTTPS where TLS is configured. Throws `KubeconfigError` with client-go's message. */
export function serverUrl({ server, ...access }: ClusterAccess): URL {
  const isUrl = /^https?:\/\//i.test(server);
  const usesTls = access.certificateAuthority || access.clientCertificate || access.insecureSkipTlsVerify;
  const text = isUrl ? server : `${usesTls ? 'https' : 'http'}://${server}`;
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url !== undefined && (isUrl || url.pathname === '/')) return url;
  throw new KubeconfigError(`host must be a URL or a host:port pair: ${JSON.stringify(server)}`);
}

export function hasCredentials({ bearerToken, username, clientCertificate }: Credentials): boolean {
  return Boolean(bearerToken || username || clientCertificate);
}
