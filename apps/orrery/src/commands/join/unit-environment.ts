import { delimiter, resolve } from 'node:path';

const proxyVariable = /^((https?|no)_proxy|NODE_USE_ENV_PROXY)$/i;
const caVariable = /^(SSL_CERT_(FILE|DIR)|NODE_EXTRA_CA_CERTS)$/;

/** The proxy and CA settings of an environment. Paths become absolute, since a unit runs in another directory. */
export function networkSettings(environment: NodeJS.ProcessEnv, directory: string): Record<string, string> {
  const absolute = (paths: string) => paths.split(delimiter).map((path) => resolve(directory, path));
  const kept = Object.entries(environment).flatMap(([name, value]) => {
    if (!value) return [];
    if (caVariable.test(name)) return [[name, absolute(value).join(delimiter)]];
    return proxyVariable.test(name) ? [[name, value]] : [];
  });
  return Object.fromEntries(kept);
}

/** As systemd's `EnvironmentFile` reads it. */
export function environmentFile(variables: Readonly<Record<string, string>>): string {
  return Object.entries(variables)
    .map(([name, value]) => `${name}="${value.replace(/["\\$`]/g, '\\$&')}"\n`)
    .join('');
}
