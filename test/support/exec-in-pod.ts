import { PassThrough } from 'node:stream';
import { Exec, KubeConfig, type V1Status } from '@kubernetes/client-node';
import type { TestCluster } from '@orrery/testing';

/** As `kubectl exec` in the default namespace. The cluster must serve HTTPS. */
export async function execInPod(cluster: TestCluster, pod: string, container: string, command: string[]) {
  const config = new KubeConfig();
  config.loadFromString(cluster.kubeconfig ?? '');
  let output = '';
  const sink = () =>
    new PassThrough().on('data', (chunk) => {
      output += chunk;
    });
  const { details } = await new Promise<V1Status>((resolve, reject) => {
    new Exec(config).exec('default', pod, container, command, sink(), sink(), null, false, resolve).catch(reject);
  });
  return { output, exitCode: Number(details?.causes?.[0]?.message ?? 0) };
}
