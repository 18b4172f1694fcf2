import { existsSync, readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';
import { type ClusterAccess, loadKubeconfig } from '@orrery/client';
import { OperatorError } from './operator-error.ts';

const accountFolder = '/var/run/secrets/kubernetes.io/serviceaccount';

/** The cluster of `kubeconfig`, of the files of `$KUBECONFIG`, of the pod that this runs in, or of `~/.kube/config`, in this order. */
export function findCluster(
  kubeconfig?: string,
  env = process.env,
  folder = accountFolder,
): ClusterAccess & { readonly inPod?: true } {
  const listed = (env.KUBECONFIG ?? '').split(delimiter).filter((path) => path !== '');
  const named = kubeconfig === undefined ? listed : [kubeconfig];
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port = '443' } = env;
  if (named.length > 0 || !host || !existsSync(join(folder, 'token'))) {
    return fromKubeconfig(named.length > 0 ? named : [join(homedir(), '.kube/config')]);
  }
  return {
    inPod: true,
    server: `https://${host.includes(':') ? `[${host}]` : host}:${port}`,
    certificateAuthority: readFileSync(join(folder, 'ca.crt'), 'utf8'),
    // The kubelet replaces the token before it runs out.
    currentToken: async () => (await readFile(join(folder, 'token'), 'utf8')).trim(),
  };
}

function fromKubeconfig(paths: readonly string[]): ClusterAccess {
  const found = paths.filter((path) => existsSync(path));
  if (found.length === 0) {
    throw new OperatorError(
      `there is no kubeconfig ${paths[0]} (set KUBECONFIG; "npx --no-install orrery up" starts a cluster and prints the line)`,
    );
  }
  return loadKubeconfig(found).access();
}
