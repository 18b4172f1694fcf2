import { resolve } from 'node:path';
import type { GivenFlags } from '../../options/remembered-flags.ts';
import { KindError } from './kind-call.ts';
import { decodeMounts, decodePortMappings } from './kind-config.ts';
import type { KindNode } from './kind-nodes.ts';

/** The `extraPortMappings` and `extraMounts` of nodes with real containers, as flags of `up`. Throws `KindError`. */
export function planNodeExtras(nodes: readonly KindNode[]): { flags: GivenFlags; warnings: string[] } {
  const warnings: string[] = [];
  const publish = nodes.flatMap(({ name, extraPortMappings = [] }) =>
    decodePortMappings(extraPortMappings, 'extraPortMappings').flatMap(
      ({ containerPort = 0, hostPort = 0, listenAddress = '127.0.0.1', protocol = 'TCP' }) => {
        const address = listenAddress.includes(':') ? `[${listenAddress}]` : listenAddress;
        if (hostPort > 0 && !/^sctp$/i.test(protocol))
          return `${name}=${address}:${hostPort}:${containerPort}/${protocol}`;
        warnings.push(
          `the mapping of port ${containerPort} of ${name} is ignored: it needs a hostPort, and TCP or UDP`,
        );
        return [];
      },
    ),
  );
  const mounts = nodes.flatMap(({ name, extraMounts = [] }) =>
    decodeMounts(extraMounts, 'extraMounts').map(({ hostPath, containerPath, readOnly }) => {
      if (!hostPath || !containerPath)
        throw new KindError(`each of extraMounts of ${name} needs hostPath and containerPath`);
      if (
        /^\/(etc\/(containerd|kubernetes|ssl)|var\/lib\/(kubelet|containerd|etcd)|var\/local-path-provisioner)\b/.test(
          containerPath,
        )
      )
        warnings.push(
          `${containerPath} of ${name} reaches only hostPath volumes: the node's own components do not read it`,
        );
      return `${name}=${resolve(hostPath)}:${containerPath}${readOnly ? ':ro' : ''}`;
    }),
  );
  return {
    flags: { ...(publish.length > 0 && { publish }), ...(mounts.length > 0 && { 'node-mount': mounts }) },
    warnings,
  };
}

/** Whether a patch of containerd's configuration only prepares kind's local registry. Nodes pull from the host's `localhost` anyway. */
export function isLocalRegistryPatch(patch: unknown): boolean {
  const known = /^\s*(#.*|\[plugins\.\S+\.registry(\.mirrors\."localhost:\d+")?\]|(config_path|endpoint)\s*=.*)?\s*$/;
  return String(patch)
    .split('\n')
    .every((line) => known.test(line));
}
