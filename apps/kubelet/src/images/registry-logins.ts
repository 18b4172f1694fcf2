import type { Secret } from '@orrery/api/objects';
import type { ImageReference } from '@orrery/cri';

/** A user of the registries, or of the repositories, that `scope` matches: `*.example.com:5000/team`. */
export interface Login {
  readonly scope: string;
  readonly username: string;
  readonly password: string;
  /** The uid of the ServiceAccount for whose token a credential provider has returned it. */
  readonly account?: string | undefined;
}

/** The logins of a pull secret, in either of Docker's forms. Other secrets, and broken ones, have none. */
export function loginsOfSecret({ type, data = {} }: Pick<Secret, 'type' | 'data'>): Login[] {
  const read = (key: string) => JSON.parse(decode(data[key] ?? ''));
  try {
    if (type === 'kubernetes.io/dockercfg') return loginsOf(read('.dockercfg'));
    return type === 'kubernetes.io/dockerconfigjson' ? loginsOf(read('.dockerconfigjson')?.auths) : [];
  } catch (error) {
    if (error instanceof SyntaxError) return [];
    throw error;
  }
}

/** `entries`: scope → user name and password, or both in `auth`. */
export function loginsOf(entries: unknown): Login[] {
  return Object.entries(entries ?? {}).flatMap(([scope, entry]: [string, Record<string, unknown> | null]) => {
    const joined = typeof entry?.auth === 'string' && /^([^:]*):(.*)$/s.exec(decode(entry.auth));
    const [username, password] = joined ? joined.slice(1) : [entry?.username, entry?.password];
    return typeof username === 'string' && typeof password === 'string' ? [{ scope, username, password }] : [];
  });
}

/** Those that fit the image, the longest path first. */
export function loginsFor(logins: readonly Login[], image: ImageReference): Login[] {
  const length = ({ scope }: Login) => partsOf(scope).path.length;
  return logins.filter(({ scope }) => isInScope(scope, image)).sort((a, b) => length(b) - length(a));
}

/** `*` stands for any text within one part of the host name; ports are equal; the scope's path begins the image's. */
export function isInScope(scope: string, { registry, repository }: ImageReference): boolean {
  const wanted = partsOf(scope);
  const { labels, port } = partsOf(registry);
  return (
    wanted.port === port &&
    repository.startsWith(wanted.path) &&
    wanted.labels.length === labels.length &&
    wanted.labels.every((pattern, at) => fits(pattern, labels[at] ?? ''))
  );
}

function partsOf(scope: string): { labels: string[]; port: string; path: string } {
  const [authority = '', ...path] = scope.replace(/^https?:\/\//, '').split('/');
  const [host = '', port = ''] = authority.split(/:(?=\d+$)/);
  return {
    labels: (host === 'index.docker.io' ? 'docker.io' : host).split('.'),
    port,
    path: path.join('/').replace(/^v[12]\//, ''),
  };
}

function fits(pattern: string, label: string): boolean {
  const [first = '', ...middle] = pattern.split('*');
  const last = middle.pop();
  if (last === undefined) return pattern === label;
  let at = first.length;
  for (const part of middle) {
    if (!label.includes(part, at)) return false;
    at = label.indexOf(part, at) + part.length;
  }
  return label.startsWith(first) && label.slice(at).endsWith(last);
}

function decode(base64: string): string {
  return Buffer.from(base64, 'base64').toString();
}
