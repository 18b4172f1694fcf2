import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { basename, resolve } from 'node:path';
import { isatty } from 'node:tty';
import { type Milliseconds, spawnCommand, tryParseJson } from '@orrery/runtime';
import {
  type ClusterAccess,
  type CredentialPlugin,
  type CredentialSource,
  type Credentials,
  hasCredentials,
  KubeconfigError,
} from './cluster-access.ts';

/** A plugin that prints more is killed. */
const outputLengthMax = 2 ** 20;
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

/** Without a timeout, as in client-go: a login may wait for a person. */
async function run(plugin: CredentialPlugin, folder: string, cluster: ClusterAccess | undefined): Promise<string> {
  const { apiVersion, command, args, env, provideClusterInfo, interactiveMode } = plugin;
  const interactive = interactiveMode !== 'Never' && isatty(0);
  if (interactiveMode === 'Always' && !interactive)
    throw failure(plugin, 'has interactiveMode Always, and standard input is not a terminal');
  const spec = { interactive, ...(provideClusterInfo && cluster && { cluster: clusterInfo(cluster) }) };
  const variables = {
    ...process.env,
    ...Object.fromEntries((env ?? []).map(({ name, value }) => [name, value])),
    KUBERNETES_EXEC_INFO: JSON.stringify({ apiVersion, kind: 'ExecCredential', spec }),
  };
  const program = basename(command) === command ? command : resolve(folder, command);
  const child = spawnCommand(program, args ?? [], {
    env: variables,
    stdio: interactive ? ['inherit', 'pipe', 'inherit'] : ['ignore', 'pipe', 'pipe'],
  });
  const kill = () => void child.kill();
  process.once('exit', kill);
  return outputOf(child, plugin).finally(() => process.off('exit', kill));
}

async function outputOf(child: ChildProcess, plugin: CredentialPlugin): Promise<string> {
  let [stdout, stderr] = ['', ''];
  child.stdout?.setEncoding('utf8').on('data', (text: string) => {
    stdout += text;
    if (stdout.length <= outputLengthMax) return;
    child.kill('SIGKILL');
    child.stdout?.destroy();
  });
  child.stderr?.setEncoding('utf8').on('data', (text: string) => {
    // That is where a plugin asks its user to log in.
    process.stderr.write(text);
    stderr = (stderr + text).slice(-500);
  });
  const [exitCode, signal] = await once(child, 'close').catch(({ code }: NodeJS.ErrnoException) => {
    const hint = plugin.installHint ? `: ${plugin.installHint.trim()}` : '';
    // Not the `cause`, which is logged: it has the arguments, which may be secret.
    throw failure(plugin, code === 'ENOENT' ? `was not found${hint}` : `failed: ${code}`);
  });
  if (stdout.length > outputLengthMax) throw failure(plugin, 'printed more than 1 MiB');
  if (exitCode === 0) return stdout;
  throw failure(plugin, [`failed with ${signal ?? `exit code ${exitCode}`}`, stderr.trim()].filter(Boolean).join(': '));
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
  return Object(tryParseJson(output)).status ?? {};
}

function failure({ command }: CredentialPlugin, problem: string): KubeconfigError {
  return new KubeconfigError(`exec: the credential plugin ${command} ${problem}`);
}
