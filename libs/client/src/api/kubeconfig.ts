import { readYaml } from '@orrery/api/yaml';

/** How to reach one API server, and as whom. Certificates and keys are PEM texts. */
export interface ClusterAccess {
  /** `https://127.0.0.1:6443`. */
  readonly server: string;
  readonly certificateAuthority?: string;
  readonly clientCertificate?: string;
  readonly clientKey?: string;
  readonly bearerToken?: string;
  /** Asked before each request, in the place of `bearerToken`: for tokens that run out. */
  readonly currentToken?: () => Promise<string>;
  /** The program that a kubeconfig names for credentials. Clients do not run it; `runOperator` does. */
  readonly credentialPlugin?: CredentialPlugin;
  readonly insecureSkipTlsVerify?: boolean;
}

/** `exec` of a kubeconfig's user. */
export interface CredentialPlugin {
  readonly apiVersion: string;
  readonly command: string;
  readonly args?: readonly string[] | null;
  readonly env?: readonly { readonly name: string; readonly value: string }[] | null;
}

/** The kubeconfig does not say what is needed. */
export class KubeconfigError extends Error {
  override readonly name = 'KubeconfigError';
}

interface Kubeconfig {
  'current-context'?: string;
  contexts?: { name: string; context: { cluster: string; user: string } }[];
  clusters?: { name: string; cluster: Record<string, unknown> }[];
  users?: { name: string; user: Record<string, unknown> }[];
}

/** Reads a file that a kubeconfig names. */
export type FileReader = (path: string) => string;

/**
 * Reads the current context, or `context`, of a kubeconfig. Certificates, keys and tokens in files of their own are read with `readFile`; without it all
 * must be embedded (`…-data`). Runs no credential plugin.
 */
export function readKubeconfig(source: string | Uint8Array, context?: string, readFile?: FileReader): ClusterAccess {
  const config = parsed(source);
  const name = context ?? config['current-context'] ?? '';
  const chosen = config.contexts?.find((entry) => entry.name === name)?.context;
  if (chosen === undefined) throw new KubeconfigError(`context "${name}" does not exist`);
  const cluster = config.clusters?.find((entry) => entry.name === chosen.cluster)?.cluster;
  if (cluster === undefined) throw new KubeconfigError(`cluster "${chosen.cluster}" does not exist`);
  const user = config.users?.find((entry) => entry.name === chosen.user)?.user ?? {};
  const server = cluster.server;
  if (typeof server !== 'string') throw new KubeconfigError(`cluster "${chosen.cluster}" names no server`);
  return {
    server,
    certificateAuthority: pem(cluster, 'certificate-authority', readFile),
    clientCertificate: pem(user, 'client-certificate', readFile),
    clientKey: pem(user, 'client-key', readFile),
    bearerToken: tokenOf(user, readFile),
    ...(user.exec ? { credentialPlugin: user.exec as CredentialPlugin } : {}),
    insecureSkipTlsVerify: cluster['insecure-skip-tls-verify'] === true,
  };
}

function parsed(source: string | Uint8Array): Kubeconfig {
  try {
    return (readYaml(source).value ?? {}) as Kubeconfig;
  } catch (cause) {
    if (!(cause instanceof SyntaxError)) throw cause;
    throw new KubeconfigError(`the kubeconfig is no YAML: ${cause.message}`, { cause });
  }
}

function pem(fields: Record<string, unknown>, name: string, readFile: FileReader | undefined): string | undefined {
  const data = fields[`${name}-data`];
  if (typeof data === 'string') return Buffer.from(data, 'base64').toString('utf8');
  const path = fields[name];
  if (typeof path !== 'string' || path === '') return undefined;
  if (readFile !== undefined) return readFile(path);
  throw new KubeconfigError(`${name} is a file name; embed it with "kubectl config view --raw --flatten"`);
}

function tokenOf({ token, tokenFile }: Record<string, unknown>, readFile: FileReader | undefined): string | undefined {
  if (typeof tokenFile === 'string' && readFile !== undefined) return readFile(tokenFile).trim();
  return typeof token === 'string' ? token : undefined;
}
