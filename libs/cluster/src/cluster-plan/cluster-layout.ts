import { createHash } from 'node:crypto';
import { join } from 'node:path';
import type { ClusterLayout, ClusterNetwork } from '@orrery/service';

export type { ClusterLayout } from '@orrery/service';

export function clusterLayout(root: string): ClusterLayout {
  return {
    root,
    kubeconfig: join(root, 'kubeconfig'),
    adminSocket: process.platform === 'win32' ? pipeOf(root) : join(root, 'run', 'orrery.sock'),
    logs: join(root, 'logs'),
    broker: join(root, 'nats'),
    archives: join(root, 'images'),
    service: (instance) => join(root, 'services', instance),
    serviceFile: (instance) => join(root, 'run', `${instance}.json`),
    logFile: (instance) => join(root, 'logs', `${instance}.log`),
    node: (name) => {
      const node = join(root, 'nodes', name);
      return {
        root: node,
        pods: join(node, 'pods'),
        podLogs: join(node, 'logs'),
        runtime: join(node, 'runtime'),
        cniConfig: join(node, 'cni'),
        criSocket: join(root, 'run', `${name}.cri.sock`),
      };
    },
  };
}

/** Node on Windows has named pipes instead of unix sockets. Only the user who made one, and administrators, can write to it. */
function pipeOf(root: string): string {
  return `\\\\.\\pipe\\orrery-${createHash('sha256').update(root.toLowerCase()).digest('hex').slice(0, 32)}`;
}

export const machineCniFolder = '/etc/cni/net.d';

/** A node that is the machine looks for another plugin's configuration where such plugins put it. Several nodes cannot share that folder. */
export function layoutIn({ cni, hosts }: ClusterNetwork, layout: ClusterLayout): ClusterLayout {
  if (cni !== 'none' || hosts) return layout;
  return { ...layout, node: (name) => ({ ...layout.node(name), cniConfig: machineCniFolder }) };
}

/** An external runtime has its own socket, and reads the host's CNI configuration by default. */
export function withExternalRuntime(layout: ClusterLayout, criSocket: string | undefined): ClusterLayout {
  if (criSocket === undefined) return layout;
  return { ...layout, node: (name) => ({ ...layout.node(name), criSocket, cniConfig: machineCniFolder }) };
}
