import { isRecord } from '@orrery/api/objects';
import { readYaml } from '@orrery/api/yaml';
import { ProxyError, parseProxy } from '@orrery/runtime/http';
import { type ClusterAccess, KubeconfigError, serverUrl, type UserAccess } from './cluster-access.ts';
import { type FileReader, KubeconfigEntry, type KubeconfigOrigin } from './kubeconfig-entry.ts';
import { userAccess } from './kubeconfig-user.ts';

/**
 * Reads the current context, or `context`, of a kubeconfig. Certificates, keys and tokens in files of their own are read with `readFile`; without it all
 * must be embedded (`…-data`). Its credential plugin is never run, since the text may be anybody's: that takes `readKubeconfigFile`.
 */
export function readKubeconfig(source: string | Uint8Array, context?: string, readFile?: FileReader): ClusterAccess {
  return new Kubeconfig().add(source, { readFile }).access(context);
}

/** The clusters, users and contexts of one kubeconfig or several. Only those that are asked for are checked. Throws `KubeconfigError`. */
export class Kubeconfig {
  private currentContext = '';
  private readonly entries = {
    cluster: new Map<string, KubeconfigEntry>(),
    user: new Map<string, KubeconfigEntry>(),
    context: new Map<string, KubeconfigEntry>(),
  };

  /** Of two entries with one name the first counts, as when kubectl merges the files of `KUBECONFIG`. */
  add(source: string | Uint8Array, origin: KubeconfigOrigin): this {
    const config = parsed(source);
    this.currentContext ||= String(config['current-context'] ?? '');
    for (const [kind, entries] of Object.entries(this.entries)) {
      const list = config[`${kind}s`];
      for (const item of Array.isArray(list) ? list.filter(isRecord) : []) {
        const [name, fields] = [String(item.name ?? ''), item[kind]];
        const entry = new KubeconfigEntry(`${kind} ${JSON.stringify(name)}`, isRecord(fields) ? fields : {}, origin);
        if (!entries.has(name)) entries.set(name, entry);
      }
    }
    return this;
  }

  /** The name of the current context's user. */
  get currentUser(): string | undefined {
    return this.entries.context.get(this.currentContext)?.text('user');
  }

  /** The namespace that a context names. */
  namespace(contextName = this.currentContext): string | undefined {
    return this.entries.context.get(contextName)?.text('namespace');
  }

  /** The credentials of each user, by name. */
  users(): Record<string, UserAccess> {
    return Object.fromEntries([...this.entries.user].map(([name, user]) => [name, userAccess(user)]));
  }

  /** The server and credentials of a context, by default the current one. */
  access(contextName = this.currentContext): ClusterAccess {
    const context = this.entries.context.get(contextName);
    if (context === undefined) throw new KubeconfigError(`context ${JSON.stringify(contextName)} does not exist`);
    const cluster = this.cluster(context.text('cluster') ?? '');
    const user = this.entries.user.get(context.text('user') ?? '');
    const access = { ...cluster, ...(user && userAccess(user, cluster)) };
    serverUrl(access);
    return access;
  }

  private cluster(name: string): ClusterAccess {
    const cluster = this.entries.cluster.get(name);
    const server = cluster?.text('server');
    if (!cluster || !server)
      throw new KubeconfigError(`invalid configuration: no server found for cluster ${JSON.stringify(name)}`);
    return {
      server,
      certificateAuthority: cluster.content('certificate-authority'),
      insecureSkipTlsVerify: cluster.flag('insecure-skip-tls-verify'),
      tlsServerName: cluster.text('tls-server-name'),
      proxyUrl: proxyOf(cluster),
      pluginConfig: cluster
        .objects('extensions')
        .find((entry) => entry.text('name') === 'client.authentication.k8s.io/exec')?.fields.extension,
    };
  }
}

function parsed(source: string | Uint8Array): Readonly<Record<string, unknown>> {
  try {
    const { value } = readYaml(source);
    return isRecord(value) ? value : {};
  } catch (cause) {
    if (!(cause instanceof SyntaxError)) throw cause;
    throw new KubeconfigError(`the kubeconfig is no YAML: ${cause.message}`, { cause });
  }
}

function proxyOf(cluster: KubeconfigEntry): string | undefined {
  const text = cluster.text('proxy-url');
  try {
    return text && parseProxy(text, 'proxy-url').href;
  } catch (error) {
    throw error instanceof ProxyError ? cluster.error(error.message) : error;
  }
}
