import { HttpsTransport, readKubeconfigFile } from '@orrery/client';

/** Keeps a long advance slow enough to interrupt: it skips no heartbeat that is watched. Returns what ends the watch, as the server's exit does too. */
export async function watchHeartbeats(kubeconfig: string): Promise<() => void> {
  const transport = new HttpsTransport(readKubeconfigFile(kubeconfig));
  const path = '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases?watch=true';
  const { body } = await transport.open(
    { method: 'GET', path, contentType: '', body: Buffer.alloc(0) },
    { silenceMaxMs: 300_000 },
  );
  const drain = async (): Promise<void> => {
    for await (const _ of body);
  };
  const close = (): void => void transport.close();
  void drain().then(close, close);
  return close;
}
