import { type ExecFileException, execFile } from 'node:child_process';
import { basename, resolve } from 'node:path';
import { promisify } from 'node:util';
import type { Milliseconds } from '@orrery/runtime';
import {
  type ClusterAccess,
  type CredentialPlugin,
  type CredentialSource,
  type Credentials,
  hasCredentials,
  KubeconfigError,
} from './cluster-access.ts';

const pluginTimeout: Milliseconds = 60_000;
/** A plugin's credentials are replaced so long before they expire; those without an expiry are kept for `lifetimeDefault`. */
const margin: Milliseconds = 10_000;
const lifetimeDefault: Milliseconds = 300_000;
/** As in client-go. */
const tokenFileLifetime: Milliseconds = 60_000;

interface Expiring {
  readonly credentials: Credentials;
  readonly until: Milliseconds;
}

interface ExecCredentialStatus {
  readonly token?: string;
  readonly clientCertificateData?: string;
  readonly clientKeyData?: string;
  readonly expirationTimestamp?: string;
}

/** Runs a credential plugin, and again when its credentials expire. Fixed credentials take precedence, as in client-go. */
export function pluginSource(plugin: CredentialPlugin, folder: string, cluster?: ClusterAccess): CredentialSource {
  const { get, invalidate } = cached(async () => credentialsIn(await run(plugin, folder, cluster), plugin));
  return { current: async (fixed) => (hasCredentials(fixed) ? fixed : get()), invalidate };
}

/** Follows a token file that had `first`. A program that has put another token in the place of `first` keeps its own. */
export function tokenFileSource(read: () => string, first: string): CredentialSource {
  let bearerToken = first;
  const { get, invalidate } = cached(async () => {
    try {
      bearerToken = read().trim() || bearerToken;
    } catch (error) {
      // The file is being replaced: the last token may still be valid.
      if (!(error instanceof KubeconfigError)) throw error;
    }
    return { credentials: { bearerToken }, until: Date.now() + tokenFileLifetime };
  });
  return {
    current: async (fixed) => (fixed.bearerToken === first ? { ...fixed, ...(await get()) } : fixed),
    invalidate,
  };
}

/** Concurrent requests share one `load`. */
function cached(load: () => Promise<Expiring>): { get(): Promise<Credentials>; invalidate(): void } {
  let current: Expiring | undefined;
  let loading: Promise<Expiring> | undefined;
  return {
    async get() {
      if (current && Date.now() < current.until) return current.credentials;
      loading ??= load().finally(() => {
        loading = undefined;
      });
      current = await loading;
      return current.credentials;
    },
    invalidate() {
      current = undefined;
    },
  };
}

async function run(plugin: CredentialPlugin, folder: string, cluster: ClusterAccess | undefined): Promise<string> {
  const { apiVersion, command, args, env, provideClusterInfo } = plugin;
  const spec = { interactive: false, ...(provideClusterInfo && cluster && { cluster: clusterInfo(cluster) }) };
  const variables = {
    ...process.env,
    ...Object.fromEntries((env ?? []).map(({ name, value }) => [name, value])),
    KUBERNETES_EXEC_INFO: JSON.stringify({ apiVersion, kind: 'ExecCredential', spec }),
  };
  const program = basename(command) === command ? command : resolve(folder, command);
  const running = promisify(execFile)(program, args ?? [], { env: variables, timeout: pluginTimeout });
  running.child.stdin?.end();
  // That is where a plugin asks its user to log in.
  running.child.stderr?.on('data', (text) => process.stderr.write(text));
  try {
    return (await running).stdout;
  } catch (error) {
    // Not the `cause`, which is logged: it has the arguments and the output, and both may be secret.
    throw failure(plugin, problemOf(error as ExecFileException, plugin));
  }
}

function clusterInfo(cluster: ClusterAccess): object {
  return {
    server: cluster.server,
    'tls-server-name': cluster.tlsServerName,
    'insecure-skip-tls-verify': cluster.insecureSkipTlsVerify || undefined,
    'certificate-authority-data':
      cluster.certificateAuthority && Buffer.from(cluster.certificateAuthority).toString('base64'),
    'proxy-url': cluster.proxyUrl,
    config: cluster.pluginConfig,
  };
}

function problemOf(
  { code, killed, signal, stderr = '' }: ExecFileException,
  { installHint }: CredentialPlugin,
): string {
  if (code === 'ENOENT') return `was not found${installHint ? `: ${installHint.trim()}` : ''}`;
  if (typeof code === 'string') return `failed: ${code}`;
  if (killed) return `timed out after ${pluginTimeout / 1000}s`;
  return [`failed with ${signal ?? `exit code ${code}`}`, stderr.trim().slice(-500)].filter(Boolean).join(': ');
}

function credentialsIn(output: string, plugin: CredentialPlugin): Expiring {
  const { token, clientCertificateData, clientKeyData, expirationTimestamp = '' } = statusIn(output);
  if (!token && !(clientCertificateData && clientKeyData))
    throw failure(plugin, 'printed no ExecCredential with a token, or with a certificate and its key');
  return {
    credentials: { bearerToken: token, clientCertificate: clientCertificateData, clientKey: clientKeyData },
    until: (Date.parse(expirationTimestamp) || Date.now() + lifetimeDefault) - margin,
  };
}

/** Empty for what is not JSON, whose parse error would quote a token. */
function statusIn(output: string): ExecCredentialStatus {
  try {
    return JSON.parse(output)?.status ?? {};
  } catch {
    return {};
  }
}

function failure({ command }: CredentialPlugin, problem: string): KubeconfigError {
  return new KubeconfigError(`exec: the credential plugin ${command} ${problem}`);
}
