import { claim } from '../node/rootless/rootless-machine.ts';
import type { EngineUser } from './engine-user.ts';

/** Serves its PVC at NodePort 30080. It has a hostPath at `/host`. */
export function webPod(image: string): string {
  const volumes = [
    { name: 'www', persistentVolumeClaim: { claimName: 'www' } },
    { name: 'host', hostPath: { path: '/srv/web', type: 'DirectoryOrCreate' } },
  ];
  const container = {
    name: 'main',
    image,
    command: ['httpd', '-f', '-h', '/www'],
    readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 1 },
    volumeMounts: volumes.map(({ name }) => ({ name, mountPath: `/${name}` })),
  };
  const items = [
    claim('www'),
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: 'web' },
      spec: { type: 'NodePort', selector: { app: 'web' }, ports: [{ port: 80, nodePort: 30080 }] },
    },
    {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'web', labels: { app: 'web' } },
      spec: { terminationGracePeriodSeconds: 0, containers: [container], volumes },
    },
  ];
  return JSON.stringify({ apiVersion: 'v1', kind: 'List', items });
}

/** Runs a script of the user, which can call `on CLUSTER ARG...` for kubectl. Resolves with all that it prints. */
export function typed(user: Pick<EngineUser, 'shell'>, script: string, ...args: string[]): Promise<string> {
  const prelude = `clusters=~/.local/state/orrery; on() { kubectl --kubeconfig "$clusters/$1/kubeconfig" "\${@:2}"; }`;
  return user.shell(`exec 2>&1; ${prelude}\n${script}`, ...args);
}
