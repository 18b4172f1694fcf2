import { PassThrough } from 'node:stream';
import { Exec, KubeConfig, type V1Status } from '@kubernetes/client-node';
import type { TestCluster } from '@orrery/testing';

/** As `kubectl exec`. The cluster must serve HTTPS. */
export async function execInPod(
  cluster: Pick<TestCluster, 'kubeconfig'>,
  pod: string,
  container: string,
  command: string[],
  namespace = 'default',
) {
  const config = new KubeConfig();
  config.loadFromString(cluster.kubeconfig ?? '');
  let output = '';
  const sink = () =>
    new PassThrough().on('data', (chunk) => {
      output += chunk;
    });
  const { details } = await new Promise<V1Status>((resolve, reject) => {
    new Exec(config).exec(namespace, pod, container, command, sink(), sink(), null, false, resolve).catch(reject);
  });
  return { output, exitCode: Number(details?.causes?.[0]?.message ?? 0) };
}
