import { existsSync, readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { type ClusterAccess, readKubeconfigFile } from '@orrery/client';
import { pluginToken } from './credential-plugin.driver.ts';
import { OperatorError } from './operator-error.ts';

const accountFolder = '/var/run/secrets/kubernetes.io/serviceaccount';

/** The cluster of `kubeconfig`, of `$KUBECONFIG`, of the pod that this runs in, or of `~/.kube/config`, in this order. */
export function findCluster(
  kubeconfig?: string,
  env = process.env,
  folder = accountFolder,
): ClusterAccess & { readonly inPod?: true } {
  const listed = (env.KUBECONFIG ?? '').split(delimiter).filter((path) => path !== '');
  const named = kubeconfig ?? listed.find((path) => existsSync(path)) ?? listed[0];
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port = '443' } = env;
  if (named !== undefined || !host || !existsSync(join(folder, 'token'))) {
    return fromKubeconfig(named ?? join(homedir(), '.kube/config'));
  }
  return {
    inPod: true,
    server: `https://${host.includes(':') ? `[${host}]` : host}:${port}`,
    certificateAuthority: readFileSync(join(folder, 'ca.crt'), 'utf8'),
    // The kubelet replaces the token before it runs out.
    currentToken: async () => (await readFile(join(folder, 'token'), 'utf8')).trim(),
  };
}

function fromKubeconfig(path: string): ClusterAccess {
  if (!existsSync(path)) {
    throw new OperatorError(
      `there is no kubeconfig ${path} (set KUBECONFIG; "npx orrery up" starts a cluster and prints the line)`,
    );
  }
  const access = readKubeconfigFile(path);
  const { credentialPlugin } = access;
  return credentialPlugin ? { ...access, currentToken: pluginToken(credentialPlugin, dirname(path)) } : access;
}
